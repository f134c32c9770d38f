# Repeatable read, the default level, allows lost updates and non-repeatable reads. Jepsen found this in MySQL,
# https://jepsen.io/analyses/mysql-8.0.34, and reported the same for MariaDB:
# https://lists.mariadb.org/hyperkitty/list/discuss@lists.mariadb.org/message/QD3TMSXS3HT6CYEYORCWMDRO22TQH3WR
target: mariadb
workload: append
consistency-models: repeatable-read
concurrency: 10
time-limit: 8
