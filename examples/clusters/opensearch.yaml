# Three OpenSearch nodes from conda-forge, with membership changes and maintenance. The leader is the cluster manager.
count: 3
install: { programs: [opensearch] }
refusesRoot: true
lists: { hosts: { each: '{host}' }, names: { each: '{id}' } }
starts: { bootstrap: { default: '-Ecluster.initial_cluster_manager_nodes={names}', rejoin: '' } }
files:
  config/jvm.options: -javaagent:agent/opensearch-agent.jar
  config/log4j2.properties: |
    appender.out.type = Console
    appender.out.name = out
    rootLogger.level = info
    rootLogger.appenderRef.out.ref = out
  config/opensearch.yml: |
    { node.name: {id}, network.host: {host}, discovery.seed_hosts: [{hosts}], path: { data: {data}/db, logs: {data} },
      node.store.allow_mmap: false, bootstrap.system_call_filter: false }
environment:
  { OPENSEARCH_PATH_CONF: '{data}/config', OPENSEARCH_TMPDIR: '{data}', OPENSEARCH_JAVA_OPTS: -Xms256m -Xmx256m -XX:+UseParallelGC -XX:TieredStopAtLevel=1 }
# The launcher looks for its scripts beside itself, so links to it are resolved. The package has no bundled JDK, but conda installs one in the same prefix.
run: [sh, -c, 'ulimit -n 65536; launcher=$(realpath $(which opensearch)); JAVA_HOME=$(dirname $launcher)/../../.. exec $launcher $1', sh, '{bootstrap}']
ports: [9200, 9300]
readyTimeoutS: 120
leader: { request: 'GET /_cat/cluster_manager?local=true&h=node', contains: '{id}' }
leave:
  - { request: 'GET /_cluster/health?wait_for_status=green&timeout=2s', on: leader }
  - { request: 'POST /_cluster/voting_config_exclusions?node_names={id}', on: leader }
join: { request: 'DELETE /_cluster/voting_config_exclusions?wait_for_removal=false' }
maintenance:
  flush: { request: POST /s/_flush }
  merge: { request: 'POST /s/_forcemerge?max_num_segments=1' }
clients:
  set:
    http:
      setUp: { request: PUT /s, json: { settings: { number_of_replicas: 2 } } }
      add: { request: 'PUT /s/_doc/{key}-{value}', json: { k: '{key}', v: '{value}' } }
      read:
        - { request: 'PUT /s/_doc/barrier?refresh=true', json: { k: -1 } } # only a current primary accepts it
        - { request: 'GET /s/_search?q=k:{key}&size=10000&preference=_primary', result: 'hits.hits[]._source.v' }
