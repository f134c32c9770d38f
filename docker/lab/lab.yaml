# Options for "faultline test" in the lab: the SSH hosts and the metrics endpoint.
on: ssh
nodes: n1,n2,n3,n4,n5
ssh-private-key: /keys/login
known-hosts: /keys/known_hosts
metrics: 0.0.0.0:9464
