# Parses the options of deploy/deb/build and deploy/tarball/build, which source this file. They must first set $root to the repository's folder.
# Sets $output, $source and $program. Builds the program, unless --program names a finished build.
# shellcheck shell=bash disable=SC2154,SC2034 # The script that sources this file sets $root and reads $version.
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
