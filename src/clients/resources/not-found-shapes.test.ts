import { expect, it } from 'vitest';
import { commonShape, hasShape } from './not-found-shapes.ts';

const JSON_TYPE = 'application/json; charset=utf-8';
const response = (text, type = JSON_TYPE) => ({ status: 404, text, headers: { 'content-type': type } });

it.each([
  [['{"error":"no note 17"}'], '{"error":"no note 4"}', '{"error":"no route 4"}'],
  [['{"message":"Not found"}'], '{"message": "Not found"}', '{"message":"Not found in the routes"}'],
  [['{"path":"/notes/ann-lee"}'], '{"path":"/notes/bob"}', '{"route":"/notes/bob"}'],
  [['{"trace":"xy","e":"gone"}', '{"trace":"z/z","e":"gone"}'], '{"trace":"q","e":"gone"}', '{"trace":"q"}'],
  [[''], '', '404 page not found'],
  [['gone '.repeat(5000)], 'gone '.repeat(4000), 'gone'],
])('shape %# matches the application, and not the gateway', (seen, own, foreign) => {
  const shape = commonShape(seen.map((text) => ({ response: response(text), id: 'ann-lee' })));
  expect(hasShape(response(own), shape), shape).toBe(true);
  expect(hasShape(response(foreign), shape), shape).toBe(false);
  expect(hasShape(response(own, 'text/plain'), shape), shape).toBe(false);
});
