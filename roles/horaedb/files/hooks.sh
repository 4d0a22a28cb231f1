# HoraeDB's unit runs this before each start and after each end, and the playbooks after a flush.
# plugin_utils/render/data_protection.py sets python, user, wal_dir and store_dir.
# A clean stop leaves a mark, so that a planned restart doesn't wait for the recovery.
set -eu
# With the container methods, the unit runs as root.
[ "$(id -u)" = "$(id -u "$user")" ] || exec setpriv --reuid="$user" --regid="$user" --init-groups --no-new-privs /bin/sh "$0" "$@"
cd /
[ -d "$wal_dir/manifest" ] || exit 0
kept=$wal_dir/manifest/.kept
snapshots=$store_dir/store/manifest/snapshot
keeper() { exec "$python" -IBS "${0%/*}/data_keeper.pyz" "$1" --wal-dir="$wal_dir" --store-dir="$store_dir"; }

case $1 in
  after-flush) keeper excerpt ;;
  before-start)
    [ -e "$kept/stopped" ] || keeper recover
    rm "$kept/stopped" && sync "$kept" || exit 74
    for excerpt in "$wal_dir"/wal/.kept/*/*.excerpt "$kept"/*/*.excerpt; do [ ! -e "$excerpt" ] || keeper shorten; done
    ;;
  after-stop)
    # EXIT_CODE is only set if HoraeDB ran, so the recovery was complete.
    [ "${SERVICE_RESULT:-} ${EXIT_CODE:-}" = "success exited" ] || exit 0
    # HoraeDB doesn't finish a new segment or a snapshot before it exits.
    set -- "$wal_dir/wal" "$wal_dir/manifest"
    [ ! -d "$snapshots" ] || set -- "$@" "$snapshots"
    unfinished=$(find -H "$@" -name .kept -prune -o \( -name current -empty -o -name 'seg_*' -size -11c \) -print -o -name 'seg_*' -exec sync --data {} +)
    [ -n "$unfinished" ] || { mkdir -p "$kept" && : >"$kept/stopped"; }
    ;;
esac
