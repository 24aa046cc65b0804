# halab completion for fish. Neither the typed words nor the candidates are ever evaluated.
function __halab_candidates
    set -l typed (commandline --tokenize --cut-at-cursor --current-process)
    set -l current (commandline --current-token --cut-at-cursor)
    # Fish treats "--lab=NAME" as one word, so each candidate must start with "--lab=".
    set -l option (string match --regex -- '^--[^=]+=' $current)
    if set -q option[1]
        set -a typed (string replace -- = '' $option)
        set current (string replace -- $option '' $current)
    end
    for candidate in (halab --complete $typed[2..] "$current" 2>/dev/null)
        if string match --quiet --regex -- '^\t' $candidate
            __fish_complete_path "$current"
        else
            echo -- "$option$candidate"
        end
    end
end
complete --command halab --no-files --keep-order --arguments '(__halab_candidates)'
