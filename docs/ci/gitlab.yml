# Save as .gitlab-ci.yml in a clone of halab. Runs the course in four parallel jobs.
smoke:
  image: node:26-trixie
  # The container needs no privileges. The VMs are emulated, which is several times slower, unless
  # the runner's config.toml has: devices = ["/dev/kvm"]
  parallel: 4
  timeout: 2h
  variables:
    # GitLab can cache only files inside the project directory.
    HALAB_HOME: $CI_PROJECT_DIR/.halab
  cache:
    key: halab-boxes
    paths: [.halab/boxes]
    when: always
  script:
    - npm start -- doctor --fix --yes
    - npm run smoke -- --shard "$CI_NODE_INDEX/$CI_NODE_TOTAL" --reporter tap --reporter junit:halab.xml
  artifacts:
    when: always
    paths: [.halab/*-failed.tar.gz]
    reports:
      junit: halab.xml
