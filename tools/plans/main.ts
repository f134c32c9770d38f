/**
 * `npm run plans`: regenerates the stored plans that are missing or no longer show their failure, and removes
 * the plans of failures that are no longer listed. `npm run plans -- --all` regenerates every plan.
 */
import { existsSync, readdirSync, rmSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import { BadInputError } from '../../src/core/errors.ts';
import { readReproduction, reproductionText } from '../../src/store/reproduction-file.ts';
import {
  KNOWN_FAILURES,
  type KnownFailure,
  PLANS_DIRECTORY,
  planFileOf,
  planNameOf,
} from './known-failures.ts';
import { findPlan, showsFailure } from './stored-plan.ts';

async function isCurrent(known: KnownFailure): Promise<boolean> {
  const file = planFileOf(known);
  try {
    return existsSync(file) && (await showsFailure(readReproduction(file), known));
  } catch (thrown) {
    if (thrown instanceof BadInputError) return false;
    throw thrown;
  }
}

async function regenerate(known: KnownFailure): Promise<void> {
  const reproduction = await findPlan(known);
  if (reproduction === null) {
    console.error(`${planNameOf(known)}: NOT FOUND in the seeds that the bug declares`);
    process.exitCode = 1;
    return;
  }
  writeFileSync(planFileOf(known), reproductionText(reproduction));
  const { ops, endNs = 0 } = reproduction.plan;
  console.log(`${planNameOf(known)}: ${ops.length} operations in ${(endNs / 1e9).toFixed(1)} s`);
}

function removeUnlistedPlans(): void {
  const listed = KNOWN_FAILURES.map(planNameOf);
  for (const name of readdirSync(PLANS_DIRECTORY).filter((each) => !listed.includes(each))) {
    rmSync(path.join(PLANS_DIRECTORY, name));
    console.log(`${name}: removed`);
  }
}

const args = process.argv.slice(2);
if (args.some((arg) => arg !== '--all')) {
  console.error('usage: npm run plans [-- --all]');
  process.exitCode = 254;
} else {
  for (const known of KNOWN_FAILURES)
    if (args.includes('--all') || !(await isCurrent(known))) await regenerate(known);
  removeUnlistedPlans();
}
