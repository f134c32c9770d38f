# The reply to a transfer's debit is delayed until both the debit and the rollback have timed out.
seed: 1
time-limit: 12
rate: 2
schedule: >-
  [{ at: 2, for: 9, fault: hold-step, on: api, message: reply, duration: 4.5s,
  step: 'UPDATE "accounts" SET "balance"="balance"-' }]
recovery-rate: 3
