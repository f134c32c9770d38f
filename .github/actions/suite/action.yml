name: faultline suite
description: >-
  Runs a suite or one shard of it, or merges shards. Lists new failures in the job summary and uploads the reports
  as an artifact.
inputs:
  suite:
    description: Suite file; omit it to merge shards
    default: ''
  shard:
    description: Shard to run, such as 2/4; a later job must merge all shards
    default: ''
  shards:
    description: Directory that contains the shard directories to merge
    default: ''
  night:
    description: Suite run id, from which the seeds are derived; the same for all shards
    default: ${{ github.sha }}-${{ github.run_id }}
  history:
    description: Name of the series of runs whose history of failures this one continues
    default: nightly
  remember:
    description: Whether the next run continues the history of this one
    default: 'true'
  artifact:
    description: Name of the artifact
    default: faultline
  command:
    description: Command that runs faultline
    default: npx --no-install faultline
outputs:
  verdict:
    description: valid, invalid, unknown, or failed if faultline itself could not run
    value: ${{ steps.run.outputs.verdict }}
runs:
  using: composite
  steps:
    # Shards need the history too, because they retry its failures. The colon ends the name: without it,
    # "nightly" would also restore "nightly-docker".
    - uses: actions/cache/restore@v6
      with:
        path: faultline-previous
        key: faultline-${{ inputs.history }}:${{ github.run_id }}-${{ github.run_attempt }}
        restore-keys: 'faultline-${{ inputs.history }}:'
    - id: run
      shell: bash
      run: bash "$GITHUB_ACTION_PATH/run.sh"
      env:
        SUITE: ${{ inputs.suite }}
        SHARD: ${{ inputs.shard }}
        SHARDS: ${{ inputs.shards }}
        NIGHT: ${{ inputs.night }}
        COMMAND: ${{ inputs.command }}
    # The next four steps also run if the job is cancelled or times out. The history is small, and is saved
    # before the upload, because GitHub then allows only a few more minutes.
    - if: always() && inputs.shard == '' && steps.run.outputs.code == ''
      shell: bash
      run: bash "$GITHUB_ACTION_PATH/remember.sh"
    - uses: actions/cache/save@v6
      if: always() && inputs.shard == '' && inputs.remember == 'true' && hashFiles('faultline-previous/*.json') != ''
      with:
        path: faultline-previous
        key: faultline-${{ inputs.history }}:${{ github.run_id }}-${{ github.run_attempt }}
    - if: always() && steps.run.outputs.code == ''
      shell: bash
      run: bash "$GITHUB_ACTION_PATH/pack.sh" faultline-night
    - uses: actions/upload-artifact@v7
      if: always()
      with:
        name: ${{ inputs.artifact }}
        path: faultline-night/
        if-no-files-found: ignore
    # Only this step fails because of the verdict.
    - shell: bash
      run: exit "$CODE"
      env:
        CODE: ${{ steps.run.outputs.code }}
