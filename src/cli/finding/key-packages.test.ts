import { expect, it } from 'vitest';
import { keyPackages } from './key-packages.ts';

const VERSIONS = [
  ...['@a/queue', 'driver', 'orm', 'adapter'].map((name) => ({ name, version: '1', source: 'npm' })),
  { name: 'task_queue', version: '1', source: 'pip' },
];
const TEXTS = new Map([
  ['/p/package.json', '{ "dependencies": { "orm": "1", "never-loaded": "1" } }'],
  ['/p/requirements.txt', '# comment\nTask-Queue[redis]==1'],
]);
const USES = new Map([
  ['@a/queue', ['adapter']],
  ['orm', ['pool']],
  ['pool', ['orm', 'driver']],
]);
const FILES = [
  'node_modules/driver/query.js',
  'node_modules/@a/queue/done.js',
  'server.mjs',
  'node_modules/adapter/index.js',
];

it.each([
  [{ lanes: ['n1'], emphasis: 'main', stack: [0, 3, 1, 2] }, ['@a/queue', 'driver']],
  [{ lanes: ['n1'], emphasis: 'main', stack: [0, 1, 2] }, ['@a/queue', 'driver']],
  [{ lanes: ['n1'], emphasis: 'main', stack: [2] }, ['orm', 'task_queue']],
  [{ lanes: ['n1'], emphasis: 'main', stack: [0, 2] }, ['orm', 'driver']],
  [{ lanes: ['n1'], stack: [0] }, ['orm', 'task_queue']],
  [{ lanes: ['process 0', 'n1'], emphasis: 'cited', stack: [0] }, ['orm', 'task_queue']],
])('selects the packages of a cited step of a node, or else the dependencies: %j', (step, names) => {
  const steps = { steps: [step], frames: FILES.map((file) => ({ file })), addresses: [{ node: 'n1' }] };
  expect(keyPackages(VERSIONS, steps, TEXTS, USES).map(({ name }) => name)).toEqual(names);
});
