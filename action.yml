name: halab smoke
description: Plays lessons with their solutions on a lab of real virtual machines, and says what passed. See docs/ci/README.md
inputs:
  course:
    description: 'Whose lessons: pacemaker, heartbeat, or ./FOLDER or FILE.tar.gz of your checkout'
    default: pacemaker
  lessons:
    description: Which lessons, with blanks between them; all if none is named. What they build on is played first
    default: ''
  flavour:
    description: 'Whose solutions are played: pcs or crmsh'
    default: pcs
  shard:
    description: Which part of the lessons, such as 1/4
    default: 1/1
  reporter:
    description: 'Format of the results: tap, junit or json; FORMAT:FILE for a file. Several with blanks between them'
    default: tap junit:halab.xml
runs:
  using: composite
  steps:
    # By the variable: in a container the expression github.action_path names a folder of the computer outside.
    - name: Install what this computer lacks
      shell: bash
      run: node "$GITHUB_ACTION_PATH/scripts/start.mjs" doctor --fix --yes
    - name: Find out which box is needed
      id: box
      shell: bash
      run: |
        hash=$("$GITHUB_ACTION_PATH/vagrant/box/build.sh" --print-hash)
        echo "hash=$hash" >> "$GITHUB_OUTPUT"
    - name: Keep the box for the next run
      uses: actions/cache@v5
      with:
        path: ~/.local/share/halab/boxes
        key: halab-box-${{ steps.box.outputs.hash }}
    - name: Play the lessons
      shell: bash
      env:
        COURSE: ${{ inputs.course }}
        LESSONS: ${{ inputs.lessons }}
        FLAVOUR: ${{ inputs.flavour }}
        SHARD: ${{ inputs.shard }}
        REPORTER: ${{ inputs.reporter }}
      run: |
        # Words, and no patterns for files.
        set -f
        lessons=($LESSONS) reporters=($REPORTER)
        node "$GITHUB_ACTION_PATH/dist/main.js" --yes smoke --course "$COURSE" --flavour "$FLAVOUR" \
          --shard "$SHARD" "${reporters[@]/#/--reporter=}" -- "${lessons[@]}"
