/**
 * Checks a conclusion by the data from which it is rendered. The tables of `conclusion.test.ts` cover
 * the step from that data to the sentences.
 */
import { expect } from 'vitest';
import { anomalyOrigin } from '../../../src/index.ts';
import { type ConclusionInput, conclusionOf } from '../../../src/rca/conclusion/conclusion.ts';
import { diagnose } from '../../../src/rca/conclusion/mechanisms/mechanism.ts';
import { storyOf } from '../../../src/rca/conclusion/story.ts';
import { leadingSentences } from '../../../src/rca/conclusion/wording/sentences.ts';
import { expectGrammatical } from '../sentence-oracle.ts';
import { expectTrueDiagnosis } from './true-diagnosis.ts';
import { expectTrueStory } from './true-story.ts';

export function expectTrueConclusion(sentences: readonly string[], input: ConclusionInput): void {
  expect(sentences).toEqual(conclusionOf(input));
  expect([1, 2, 3]).toContain(sentences.length);
  const story = storyOf(input);
  expectTrueStory(story, input);
  const diagnosis = diagnose(input);
  if (diagnosis !== undefined) {
    expectTrueDiagnosis(diagnosis, input);
    return;
  }
  // A violation and an error have the target's own text, which may show a value such as `undefined`.
  const facts = story.facts
    .filter(({ kind }) => kind !== 'violation')
    .map((fact) => (fact.kind === 'operation' ? { ...fact, error: undefined } : fact));
  expectGrammatical(leadingSentences({ ...story, facts }, input).join(' '));
  if (anomalyOrigin(input.anomaly) !== 'node') expectGrammatical(sentences.at(-1)!);
}
