name: halab smoke
description: Runs halab lessons with their solutions, or a scenario, on VMs and reports the results. See docs/ci/index.md
inputs:
  course:
    description: 'The course to test: a name from "halab courses", or a ./DIRECTORY or FILE.tar.gz in your checkout'
    default: pacemaker
  lessons:
    description: Space-separated lesson ids. The default is all lessons. Prerequisites are solved first
    default: ''
  flavour:
    description: 'The cluster tool that the solutions use: pcs or crmsh'
    default: pcs
  shard:
    description: The share of the lessons or trials to run, such as 1/4
    default: 1/1
  reporter:
    description: 'Space-separated report formats: tap, junit or json. FORMAT:FILE writes to a file'
    default: tap junit:halab.xml
  scenario:
    description: A scenario file in your checkout, or a built-in name. It runs instead of lessons, and its reports go to halab-results
    default: ''
  trials:
    description: 'The trials of the scenario: "quick", or ids separated by commas. The default is all trials'
    default: ''
runs:
  using: composite
  steps:
    - name: Allow the job to use KVM
      if: runner.environment == 'github-hosted' && runner.os == 'Linux'
      shell: bash
      run: |
        if [ -e /dev/kvm ] && [ ! -w /dev/kvm ]; then
          echo 'KERNEL=="kvm", MODE="0666"' | sudo tee /etc/udev/rules.d/99-halab-kvm.rules
          sudo udevadm control --reload-rules
          sudo udevadm trigger --settle --name-match=kvm
        fi
    # In a container job, the expression github.action_path gives a host path, so use the variable.
    - name: Install the requirements
      shell: bash
      run: node "$GITHUB_ACTION_PATH/scripts/start.mjs" doctor --fix --yes
    - name: Compute the box hash
      id: box
      shell: bash
      env:
        COURSE: ${{ inputs.course }}
      run: |
        hash=$("$GITHUB_ACTION_PATH/vagrant/box/build.sh" --print-hash)
        # The course decides which add-ons the box has.
        addons=$({ echo "$COURSE"; find "$GITHUB_ACTION_PATH/vagrant/addons" -type f -exec cat {} +; } |
          sort | sha256sum | cut -c1-12)
        echo "hash=$hash-$addons" >> "$GITHUB_OUTPUT"
    - name: Cache the box
      uses: actions/cache@v5
      with:
        path: ${{ env.HALAB_HOME || '~/.local/share/halab' }}/boxes
        key: halab-box-${{ steps.box.outputs.hash }}
    - name: Run the scenario
      if: inputs.scenario != ''
      shell: bash
      env:
        SCENARIO: ${{ inputs.scenario }}
        TRIALS: ${{ inputs.trials }}
        SHARD: ${{ inputs.shard }}
      run: |
        if [ "$TRIALS" = quick ]; then selection=--quick; else selection="--trial=${TRIALS:-*}"; fi
        node "$GITHUB_ACTION_PATH/dist/main.js" --yes scenario run --no-keep --output halab-results \
          --shard "$SHARD" "$selection" -- "$SCENARIO"
    - name: Run the lessons
      if: inputs.scenario == ''
      shell: bash
      env:
        COURSE: ${{ inputs.course }}
        LESSONS: ${{ inputs.lessons }}
        FLAVOUR: ${{ inputs.flavour }}
        SHARD: ${{ inputs.shard }}
        REPORTER: ${{ inputs.reporter }}
      run: |
        # Split the inputs into words without expanding wildcards.
        set -f
        lessons=($LESSONS) reporters=($REPORTER)
        node "$GITHUB_ACTION_PATH/dist/main.js" --yes smoke --course "$COURSE" --flavour "$FLAVOUR" \
          --shard "$SHARD" "${reporters[@]/#/--reporter=}" -- "${lessons[@]}"
