# Runs PostgreSQL on a small tmpfs, and injects the fault that each line of the input names. It ends with its input.
# It must run in network and mount namespaces of its own. Arguments: an empty folder, and the server's options.
# AS_USER is the command that drops root.
set -e
folder=$1 options=$2 origins=data/pg_logical/replorigin_checkpoint
mount -t tmpfs -o size=256m tmpfs "$folder"
cd "$folder"
start() { $AS_USER pg_ctl -s -w -D data -l /dev/null -o "-k $folder $options" "$@" start; }
stop() { $AS_USER pg_ctl -s -w -D data -m "$1" stop; }
$AS_USER initdb -D data -U postgres -A trust --no-locale --no-sync >/dev/null
echo 'host all all 192.0.2.0/24 trust' >>data/pg_hba.conf
trap 'stop immediate' EXIT
start
echo ready
while read -r fault; do
  case $fault in
    terminate) stop fast; start ;;
    kill) stop immediate ;;
    # The server is "starting up" only for the few milliseconds before it replays its WAL. It reads this file in that time,
    # so a pipe in the file's place holds it there until the client has seen the state.
    start)
      mv "$origins" saved
      $AS_USER mkfifo "$origins"
      start --no-wait ;;
    recover)
      exec 3<>"$origins" 4<saved
      mv saved "$origins"
      cat <&4 >&3 ;;
    fill) cat /dev/zero >filler 2>/dev/null || true ;;
    free) rm filler ;;
  esac
done
