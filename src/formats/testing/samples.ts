/** For tests: a small history in every format. */
import type { FormatName } from '../read.ts';

export const SAMPLES: Readonly<Record<FormatName, string>> = {
  jsonl: `{"index":0,"time":1,"type":"invoke","process":0,"f":"write","key":"x","value":"\u00e4 \\"1\\""}
{"index":1,"time":2,"type":"ok","process":0,"f":"write","key":"x","value":"\u00e4 \\"1\\""}
{"index":2,"time":3,"type":"invoke","process":"nemesis","f":"kill","value":["n1"]}
{"index":3,"time":4,"type":"info","process":"nemesis","f":"kill","value":{"killed":["n1"]}}
{"index":4,"time":5,"type":"invoke","process":1,"f":"read","key":"x","value":null}
{"index":5,"time":6,"type":"fail","process":1,"f":"read","key":"x","value":null,"error":"unavailable"}
`,
  edn: `; a comment
[{:index 0, :type :invoke, :process 0, :f :txn, :value [[:append :x 1] [:r 2 nil]], :time 10}
 #jepsen.history.Op{:index 1, :type :ok, :process 0, :f :txn,
   :value [[:append :x 1] [:r 2 [1 2 3]]], :time 20}
 {:type :info, :process :nemesis, :f :start, :value {:nodes #{"n2" "n1"}}, :time 30}
 {:type :info, :process :nemesis, :f :start, :value "\u20ac \\\\ \\u0041", :time 40}
 {:type :invoke, :process 1, :f :txn, :value [[:r :x nil]], :time 50}
 {:type :info, :process 1, :f :txn, :value [[:r :x nil]], :time 60, :error [:timeout "no answer"]}]
`,
  'elle-json': `[{"type": ":invoke", "process": 0, "value": [[":append", "k}", 1], [":r", 2, null]]},
 {"type": ":ok", "process": 0, "value": [[":append", "k}", 1], [":r", 2, [1, 2]]]},
 {"type": ":invoke", "process": 1, "value": [[":r", 2, null]]},
 {"type": ":fail", "process": 1, "value": [[":r", 2, null]], "error": ":conflict"}]
`,
  'jepsen-log': `INFO  jepsen.core - Running test
INFO  jepsen.util - 0\t:invoke\t:write\t4
INFO  jepsen.util - 0\t:ok\t:write\t4
INFO  jepsen.util - 1\t:invoke\t:cas\t[4 1]
INFO  jepsen.util - :nemesis\t:info\t:start\t"cut [\u00fc]"
INFO  jepsen.util - 1\t:fail\t:cas\t[4 1]
INFO  jepsen.util - 2\t:invoke\t:read\tnil
INFO  jepsen.util - 2\t:info\t:read\t:timed-out
`,
  'elle-cycle': `Let:
  T1 = {:type :ok, :f :txn, :value [[:r 1 nil] [:r 2 [4]]], :process 0, :index 5}
  T2 = {:type :ok, :f :txn, :value [[:append 1 3] [:append 2 4]], :process 1, :index 3}
`,
  'call-log': `1 Call Write 4
2 Call Read
1 Return Write
2 Return Read 4
1 Call CAS 3 5
1 Return CAS false
`,
  'porcupine-kv': `{:process 0, :type :invoke, :f :append, :key "7", :value "x 0 \u00f8 y"}
{:process 0, :type :ok, :f :append, :key "7", :value "x 0 \u00f8 y"}
{:process 1, :type :invoke, :f :get, :key "7", :value nil}
{:process 1, :type :ok, :f :get, :key "7", :value "x 0 \u00f8 y"}
`,
  csv: `type,process,f,value,time
invoke,0,cas,"[1,""\u00e4""]",10
ok,0,cas,"[1,""\u00e4""]",20
`,
  'porcupine-json': `{"ClientId":0,"Input":{"Op":"put","Key":"k","Value":"v"},"Call":10,"Output":{},"Return":30}
{"ClientId":1,"Input":{"Op":"get","Key":"k"},"Call":20,"Output":{"Value":"v"},"Return":40}
`,
  etcd: `{"ClientId":1,"Input":{"Type":"txn","Txn":{"OperationsOnSuccess":[{"Type":"put-operation",
  "Put":{"Key":"a","Value":{"Value":"7"}}}]}},"Call":10,"Output":{"Txn":{"Results":[{}]},"Error":""},"Return":30}
{"ClientId":2,"Input":{"Type":"range","Range":{"Start":"a","End":"","Revision":0}},"Call":20,
  "Output":{"Range":{"KVs":[{"Key":"a","Value":{"Value":"7"}}]},"Revision":2},"Return":40}
{"ClientId":3,"Input":{"Type":"txn","Txn":{"OperationsOnSuccess":[{"Type":"delete-operation",
  "Delete":{"Key":"a"}}]}},"Call":50,"Output":{"Error":"deadline exceeded"},"Return":60}
`,
  dbcop: `[[{"events": [{"Write": {"variable": 1, "version": 5}}], "committed": true}],
 [{"events": [{"Read": {"variable": 1, "version": 5}}, {"Read": {"variable": 2, "version": null}}], "committed": true},
  {"events": [{"Write": {"variable": 2, "version": 6}}], "committed": false}]]
`,
  plume: `w(1,5,0,0)
r(2,0,0,0)
w(1,6,1,1)
r(1,5,1,2)
w(3,9,1,-1)
`,
  awdit: `r 1 0
w 2 7
-----
w 1 1
=====
r 2 7
-----
`,
};
