# Completes the commands and options of mailproxy in bash. The program itself knows what may follow.
_mailproxy() {
  local word=${COMP_WORDS[COMP_CWORD]} line=${COMP_LINE:0:COMP_POINT} suggestion
  line=${line#*"${COMP_WORDS[0]}"}
  line=${line# }
  COMPREPLY=()
  while IFS= read -r suggestion; do
    # Options come only after a dash. Without a suggestion, bash completes the names of files.
    [[ $suggestion == "$word"* && $suggestion != /* && ($suggestion != -* || $word == -*) ]] && COMPREPLY+=("$suggestion")
  done < <(mailproxy "[suggest:${#line}]" "$line" 2>/dev/null)
  return 0
}
complete -o default -F _mailproxy mailproxy
