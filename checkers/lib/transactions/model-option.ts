/** The option `consistencyModels`: the models that must hold; strict serializability by default. */
import * as v from 'valibot';
import type { CheckerOptions } from '../../../src/index.ts';
import { optional, parseOptions } from '../options.ts';
import { MODEL_NAMES, modelName } from './consistency-models.ts';

const MODEL = v.pipe(
  v.string(),
  v.transform((name) => modelName(name) ?? name),
  v.picklist(MODEL_NAMES),
);

/** Its output has the canonical names. */
export const CONSISTENCY_MODELS = optional(
  v.message(v.pipe(v.array(MODEL), v.nonEmpty()), `a list of models: ${MODEL_NAMES.join(', ')}`),
  ['strict-serializable'],
);

/** Parses this option alone, and ignores the others. */
export function modelsOption(checker: string, { consistencyModels }: CheckerOptions): readonly string[] {
  return parseOptions(checker, { consistencyModels }, { consistencyModels: CONSISTENCY_MODELS })
    .consistencyModels;
}
