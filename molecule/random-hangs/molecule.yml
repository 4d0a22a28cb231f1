---
# The tests of `operations`, while every third elected leader hangs.
verifier:
  directory: ../operations/tests
  env: {HORAE_HANGS: "0.33"}
