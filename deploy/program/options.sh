# The options of the scripts that pack the program. Sets output, source and program, and builds the program if no option names one.
# The script must have set root, the folder of the repository.
output=$root/dist source=$root program=
while (($#)); do
  case $1 in
    --output) output=${2:?--output needs a folder} ;;
    --source) source=${2:?--source needs a folder} ;;
    --program) program=${2:?--program needs a folder} ;;
    *)
      sed -n '2,/^set /s/^# \{0,1\}//p' "$0" >&2
      [[ $1 == --help ]] && exit 0
      exit 2
      ;;
  esac
  shift 2
done

umask 022
work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT
if [[ -z $program ]]; then
  program=$work/program
  "$root/deploy/program/build" "$program" "$source"
fi
mkdir -p "$output"
version=$("$program/bin/mailproxy" --version)
