# Copyright (c) 2026, the horaedb.cluster authors
# Apache License 2.0, see LICENSE
# SPDX-License-Identifier: Apache-2.0
"""Offer the data keeper's state and the damaged tables to Prometheus."""

from __future__ import annotations

import http.server
import json
import os
import socketserver
import subprocess
import sys
import threading
import time
from typing import Any, Dict, List, Optional, Sequence

from ansible_collections.horaedb.cluster.plugins.module_utils.datafiles import protection

# Seconds. The first check leaves the processor to HoraeDB's start.
FIRST_PAUSE, MIN_PAUSE = 10.0, 60.0
# The share of one core that the checks may take.
CHECK_SHARE = 0.003
TEXT = """\
# HELP horaedb_data_keeper_protected 1 if the data node is protected from a power cut.
# TYPE horaedb_data_keeper_protected gauge
horaedb_data_keeper_protected %d
# HELP horaedb_data_keeper_flush_failed 1 if HoraeDB couldn't write a table to its storage in the last flush.
# TYPE horaedb_data_keeper_flush_failed gauge
horaedb_data_keeper_flush_failed %d
# HELP horaedb_data_keeper_missing_files Files of a damaged table that the manifest lists and the disk lacks.
# TYPE horaedb_data_keeper_missing_files gauge
"""


def metrics_text(problem: str, damaged: Optional[List[Dict[str, Any]]], flush_problem: str = "") -> str:
    """Return the metrics. damaged: None if the files couldn't be checked, which a recovery can't either."""
    escapes = str.maketrans({"\\": r"\\", '"': r"\"", "\n": r"\n"})
    counts = {table["name"].translate(escapes): table["missing"] for table in damaged or ()}
    state = TEXT % (not problem and damaged is not None, bool(flush_problem))
    return state + "".join('horaedb_data_keeper_missing_files{table="%s"} %d\n' % item for item in counts.items())


class Server(socketserver.ThreadingTCPServer):
    allow_reuse_address = daemon_threads = True

    def __init__(self, port: int, report: str) -> None:
        super().__init__(("0.0.0.0", port), Handler)
        self.report = report
        self.damaged: Optional[List[Dict[str, Any]]] = []

    def check_forever(self, arguments: Sequence[str]) -> None:
        """Check in another process, because a busy Python thread would delay the syncs and the links."""
        time.sleep(FIRST_PAUSE)
        while True:
            used = os.times().children_user
            check = subprocess.run([sys.executable, "-IBS", sys.argv[0], *arguments], stdout=subprocess.PIPE, text=True, check=False)
            self.damaged = None if check.returncode else json.loads(check.stdout)
            if check.returncode:
                print(check.stdout, end="", flush=True)
            time.sleep(max(MIN_PAUSE, (os.times().children_user - used) / CHECK_SHARE))


class Handler(http.server.BaseHTTPRequestHandler):
    server: Server
    timeout = 5

    def do_GET(self) -> None:
        self.send_response_only(200)
        self.send_header("Content-Type", "text/plain; version=0.0.4; charset=utf-8")
        self.end_headers()
        report = self.server.report
        self.wfile.write(metrics_text(protection.read_problem(report), self.server.damaged, protection.read_flush_problem(report)).encode())


def serve(port: int, report: str, check_arguments: Sequence[str]) -> None:
    """Serve in the background. A used port doesn't end the protection."""
    try:
        server = Server(port, report)
    except OSError as error:
        print("the metrics are unavailable on port %d: %s. Change horaedb_monitoring_data_keeper_port." % (port, error.strerror), flush=True)
        return
    threading.Thread(target=server.serve_forever, args=[60], daemon=True).start()
    threading.Thread(target=server.check_forever, args=[check_arguments], daemon=True).start()
