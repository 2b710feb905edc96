name: Test reports
description: Shows the results on the page of the run, and keeps the JUnit reports and the logs

inputs:
  name:
    description: The name of the download
    required: true

runs:
  using: composite
  steps:
    - shell: bash
      run: |
        if [ -f target/results.txt ]; then sed 's/^/    /' target/results.txt >>"$GITHUB_STEP_SUMMARY"; fi
    - uses: actions/upload-artifact@v4
      with:
        name: reports-${{ inputs.name }}
        retention-days: 14
        path: |
          **/target/*-reports/
          **/target/*.log
          target/conformance*.md
          target/conformance*-rounds/
