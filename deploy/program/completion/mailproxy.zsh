#compdef mailproxy
# Completes the commands and options of mailproxy in zsh. The suggestions come from mailproxy itself.
local line="${words[2,CURRENT]}"
local -a suggestions=(${(f)"$(mailproxy "[suggest:${#line}]" "$line" 2>/dev/null)"})
suggestions=(${suggestions:#/*})
[[ $PREFIX == -* ]] || suggestions=(${suggestions:#-*})
compadd -a suggestions || _files
