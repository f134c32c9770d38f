import { expect, it } from 'vitest';
import { cName, rustNamer } from './symbol-names.ts';

const HASH = '17h0123456789abcdefE';

it.each([
  ['compact', 'compact'],
  ['compact.part.0', 'compact'],
  ['_helper', '_helper'],
  ['_start', undefined],
  ['__libc_csu_init', undefined],
  ['_Z7compacti', 'compact'],
  ['_ZL7compactv.isra.0', 'compact'],
  ['_ZNK4shop5Store4nameB5cxx11Ev', 'shop::Store::name'],
  ['_ZN4shop5StoreD2Ev', 'shop::Store::~Store'],
  ['_ZN12_GLOBAL__N_15flushEv', 'flush'],
  ['_ZN4shop3BoxIiE3getEv', '_ZN4shop3BoxIiE3getEv'],
  ['_ZNSt6vectorIiSaIiEE5clearEv', undefined],
  ['_Znwm', undefined],
])('the symbol %s of C or C++ is named %s', (symbol, name) => {
  expect(cName(symbol)).toBe(name);
});

it.each([
  [`_ZN4shop5store7compact${HASH}.llvm.12`, 'shop::store::compact'],
  [`_ZN4shop4main28_$u7b$$u7b$closure$u7d$$u7d$${HASH}`, 'shop::main::{{closure}}'],
  [
    `_ZN48_$LT$shop..Store$u20$as$u20$core..fmt..Debug$GT$3fmt${HASH}`,
    '<shop::Store as core::fmt::Debug>::fmt',
  ],
  [`_ZN5alloc3vec12Vec$LT$T$GT$4push${HASH}`, undefined],
  [`_ZN10serde_json2de10from_trait${HASH}`, undefined],
  ['_RNvMNtCs1a_4shop5storeNtB2_5Store7compact', 'shop::store::Store::compact'],
  ['_RNvNtCs1a_3std2io5stdin', undefined],
  [`_ZN4core3ptr32drop_in_place$LT$shop..Store$GT$${HASH}`, undefined],
  ['sqlite3_open', undefined],
])('the symbol %s of Rust is named %s', (symbol, name) => {
  const nameOf = rustNamer('cargo/registry/src/index-1949cf8c/serde_json-1.0.140/src/de.rs');
  expect(nameOf(symbol)).toBe(name);
});
