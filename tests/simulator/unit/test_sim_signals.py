"""SIGTERM ends a simulated HoraeDB, even if its threads and the processors are busy."""

from __future__ import annotations

import subprocess
import sys
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path

# Each new thread briefly blocks signals and may then receive one that was meant for the main thread.
BUSY = """
import signal, sys, threading
sys.path.insert(0, %r)
from horaedb.process import stop, wait_for_signals
signal.signal(signal.SIGTERM, lambda *_: stop({"HORAE_SIM_SEED": "1"}))
def begin_threads():
    while True:
        thread = threading.Thread(target=int)
        thread.start()
        thread.join()
for _ in range(4):
    threading.Thread(target=begin_threads, daemon=True).start()
print("up", flush=True)
wait_for_signals()
""" % str(Path(__file__).parents[1])


def test_sigterm_ends_the_process_whichever_thread_receives_it() -> None:
    """If a data node misses the signal, systemd has to kill it, and the stop takes half a minute instead of two seconds."""

    def ends(_number: int) -> bool:
        with subprocess.Popen([sys.executable, "-c", BUSY], stdout=subprocess.PIPE) as process:
            assert process.stdout is not None
            assert process.stdout.readline() == b"up\n"
            process.terminate()
            try:
                process.wait(20)
            except subprocess.TimeoutExpired:
                process.kill()
                return False
        return True

    with ThreadPoolExecutor(6) as pool:
        assert list(pool.map(ends, range(30))) == [True] * 30
