#compdef halab
# halab completion for zsh. Neither the typed words nor the candidates are ever evaluated.
_halab() {
  local line value
  local -a typed candidates
  typed=("${(@Q)words[2,CURRENT-1]}")
  if [[ $PREFIX == --*=* ]]; then
    typed+=("${PREFIX%%=*}")
    compset -P '*='
  fi
  while IFS= read -r line; do
    value=${line%%$'\t'*}
    if [[ -z $value ]]; then
      _files
      return
    fi
    candidates+=("${value//:/\\:}:${line#*$'\t'}")
  done < <(halab --complete "${typed[@]}" "$PREFIX" 2>/dev/null)
  _describe -V halab candidates
}
if [[ $funcstack[1] == _halab ]]; then
  _halab "$@"
else
  (( $+functions[compdef] )) || { autoload -Uz compinit && compinit -i }
  compdef _halab halab
fi
