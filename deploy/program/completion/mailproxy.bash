# Completes the commands and options of mailproxy in bash. The suggestions come from mailproxy itself.
# shellcheck shell=bash
_mailproxy() {
  local word=${COMP_WORDS[COMP_CWORD]} line=${COMP_LINE:0:COMP_POINT} suggestion
  line=${line#*"${COMP_WORDS[0]}"}
  line=${line# }
  COMPREPLY=()
  while IFS= read -r suggestion; do
    # Suggest options only if the word begins with a dash. If there is no suggestion, bash completes file names.
    [[ $suggestion == "$word"* && $suggestion != /* && ($suggestion != -* || $word == -*) ]] && COMPREPLY+=("$suggestion")
  done < <(mailproxy "[suggest:${#line}]" "$line" 2>/dev/null)
  return 0
}
complete -o default -F _mailproxy mailproxy
