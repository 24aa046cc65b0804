# The export maps a client's root to nobody, who must be able to write to it.
check:
  command:
    description: /srv/share belongs to nobody on each node
    run: stat --format %U /srv/share
    on: nodes
    matches: ^nobody$
