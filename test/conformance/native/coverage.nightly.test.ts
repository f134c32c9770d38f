/** The functions of programs in other languages than C have the names of their source. */
import { execFileSync, spawnSync } from 'node:child_process';
import { mkdirSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import { afterAll, describe, expect, it } from 'vitest';
import { CAN_RUN_GUESTS, Scratch, withGuests } from './guest.ts';
import { watchedRun } from './watched-run.ts';

const BUILD_MS_MAX = 300_000;
const SOURCES = {
  'go.mod': 'module shop\n\ngo 1.18\n',
  'store/store.go': `package store

type Store struct{ Count int }

func (s Store) Get() int { return s.Count }

func (s *Store) Compact() { s.Count = 0 }
`,
  'main.go': `package main

import (
	"os"
	"shop/store"
)

func main() {
	done, s := make(chan int), &store.Store{}
	go func() { done <- s.Get() }()
	if <-done > len(os.Args) {
		s.Compact()
	}
}
`,
  'shop.rs': `mod store {
    pub struct Store(pub Vec<usize>);
    impl Store {
        pub fn get(&self) -> usize { self.0.len() }
        pub fn compact(&mut self) { self.0.clear() }
    }
}
fn main() {
    let mut store = store::Store(vec![1]);
    if store.get() > std::env::args().count() { store.compact() }
}
`,
  'cpp/shop.cc': `#include <vector>
namespace shop {
struct Store {
  std::vector<int> items;
  int get() const { return items.size(); }
  void compact() { items.push_back(1); }
};
}
int main(int count, char **) {
  shop::Store store;
  if (store.get() > count) store.compact();
}
`,
};
const GO = ['go', 'build', '-gcflags=shop/...=-l', '-buildvcs=false', '-o', 'OUT'];
const IN_GO = {
  name: 'shop/store.(*Store).Compact',
  file: expect.stringMatching(/store\/store\.go$/),
  line: 7,
};
const IN_RUST = { name: 'shop::store::Store::compact' };
const BUILDS = [
  ['Go', GO, IN_GO],
  ['stripped Go', [...GO, '-ldflags=-s -w'], IN_GO],
  ['position-independent Go', [...GO, '-buildmode=pie'], IN_GO],
  ['Rust', ['rustc', 'shop.rs', '-o', 'OUT'], IN_RUST],
  ['Rust with v0 symbols', ['rustc', '-Csymbol-mangling-version=v0', 'shop.rs', '-o', 'OUT'], IN_RUST],
  ['C++', ['c++', 'cpp/shop.cc', '-o', 'OUT'], { name: 'shop::Store::compact' }],
];
const scratch = new Scratch();

describe.runIf(CAN_RUN_GUESTS)(withGuests('function coverage'), () => {
  afterAll(() => scratch.remove());

  for (const [i, [language, [compiler, ...args], expected]] of BUILDS.entries()) {
    const isInstalled = spawnSync(compiler, ['--version']).error === undefined;
    const name = `lists only the unused function of ${language}`;
    it.runIf(isInstalled)(
      isInstalled ? name : `${name}: NOT TESTED, it needs ${compiler}`,
      () => {
        const [cwd, program] = [scratch.directory, path.join(scratch.directory, `program-${i}`)];
        for (const each of ['store', 'cpp']) mkdirSync(path.join(cwd, each), { recursive: true });
        for (const [file, text] of Object.entries(SOURCES)) writeFileSync(path.join(cwd, file), text);
        const env = { ...process.env, CGO_ENABLED: '0' };
        const words = args.map((word) => (word === 'OUT' ? program : word));
        execFileSync(compiler, words, { cwd, env, stdio: 'pipe' });
        expect(watchedRun([program]).unreached).toEqual([expected]);
      },
      BUILD_MS_MAX,
    );
  }
});
