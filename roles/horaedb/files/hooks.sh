# HoraeDB's unit runs this before each start and after each end. plugin_utils/render/data_protection.py sets python, user, wal_dir and store_dir.
# A clean stop leaves a mark, so that a planned restart doesn't wait for the recovery.
set -eu
# With the container methods, the unit runs as root.
[ "$(id -u)" = "$(id -u "$user")" ] || exec setpriv --reuid="$user" --regid="$user" --init-groups --no-new-privs /bin/sh "$0" "$@"
cd /
[ -d "$wal_dir/manifest" ] || exit 0
kept=$wal_dir/manifest/.kept
snapshots=$store_dir/store/manifest/snapshot

case $1 in
  before-start)
    [ -e "$kept/stopped" ] || exec "$python" -IBS "${0%/*}/data_keeper.pyz" recover --wal-dir="$wal_dir" --store-dir="$store_dir"
    rm "$kept/stopped" && sync "$kept" || exit 74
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
