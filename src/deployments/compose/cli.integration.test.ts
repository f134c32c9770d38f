import { expect, it } from 'vitest';
import { readModel } from './cli.ts';

it.each(['name: shop\nservices: {}', ''])('names the cause if Compose prints %j for JSON', async (output) => {
  const program = [process.execPath, '-e', `console.log(${JSON.stringify(output)})`, '--'];
  await expect(readModel(program, { files: ['a.yaml'], directory: '.', environment: {} })).rejects.toThrow(
    'printed no JSON, a bug of Compose 2.25.0',
  );
});
