// PUT /jobs/N adds job N. The number selects the kind of job, so that one test covers several features.
import { createServer } from 'node:http';
import { FlowProducer, Queue } from 'bullmq';

// BullMQ's guide "Going to production" recommends that a producer fail fast while Redis is down.
const connection = { url: process.env.REDIS_URL, enableOfflineQueue: false };
const queue = new Queue('jobs', { connection }).on('error', (error) => console.error(error.message));
const flows = new FlowProducer({ connection }).on('error', (error) => console.error(error.message));

function add(n) {
  // BullMQ ignores a job whose id exists, so a repeated request adds nothing.
  const opts = { jobId: `job-${n}`, attempts: 1000, backoff: 200 };
  switch (n % 5) {
    case 0:
      return queue.add('plain', { n }, opts);
    case 1:
      return queue.add('delayed', { n }, { ...opts, delay: 500 });
    case 2:
      return queue.add('urgent', { n }, { ...opts, priority: 1 });
    case 3:
      return queue.add('fails-once', { n }, opts);
    default: {
      const child = { queueName: 'jobs', name: 'child', opts: { ...opts, jobId: `child-${n}` } };
      return flows.add({ queueName: 'jobs', name: 'parent', data: { n }, opts, children: [child] });
    }
  }
}

createServer((request, response) => {
  add(Number(request.url.split('/').pop())).then(
    () => response.end(),
    (error) => response.writeHead(500).end(error.message),
  );
}).listen(8080, process.env.HOST);
