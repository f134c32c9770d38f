# The header and the body of a job are separate writes. After a kill between them, the server delivers a job of NUL bytes.
# Reported as: unexpected: .*\\u0000
target: ./examples/servers/beanstalkd/target.ts
on: sim
nemesis: crash-point
nemesis-targets: write
nemesis-option: { crash: kill }
nemesis-interval: 1
time-limit: 8
recovery: 5
rate: 30
op-timeout: 1
