/**
 * The `faultline` entry point: the SDK, with its internals marked as deprecated. They were exported because
 * bundled plug-ins need them, and they keep working. Bundled plug-ins import src/index.ts directly.
 */
export * from '../index.ts';
export {
  /** @deprecated Internal to `faultline serve`; read its JSON routes. */
  type Alarm,
  /** @deprecated Part of the interpreter, not of the API. */
  type ClientSeat,
  /** @deprecated Internal to `faultline serve`; read its JSON routes. */
  type Difference,
  /** @deprecated Internal to scenario resolution; read `env.settings` or `node.settings`. */
  drawnSetting,
  /** @deprecated Internal to the bundled reports and messages. */
  evidenceTotals,
  /** @deprecated Internal to the bundled reports and messages. */
  FIGURES,
  /** @deprecated Internal to `faultline serve`; read its JSON routes. */
  type FilterChoice,
  /** @deprecated Internal to the simulator; use the `Random` that you are given. */
  hash3,
  /** @deprecated Internal to the simulator; use the `Random` that you are given. */
  hashBytes,
  /** @deprecated Internal to the simulator; use the `Random` that you are given. */
  hashString,
  /** @deprecated Internal to `History`; use its methods. */
  Interner,
  /** @deprecated Part of the interpreter, not of the API. */
  Interpreter,
  /** @deprecated Part of the interpreter, not of the API. */
  type InterpreterOptions,
  /** @deprecated Internal to `Journal` and `Checkpoints`; use those, or `DurableState`. */
  inOrder,
  /** @deprecated Internal to deployments. */
  installationOf,
  /** @deprecated Internal to the bundled reports and messages. */
  knownToXml,
  /** @deprecated Internal to `History`; use its methods. */
  LENGTH_INT,
  /** @deprecated Internal to `History`; use its methods. */
  LENGTH_NULL,
  /** @deprecated Part of the interpreter, not of the API. */
  loadMsOf,
  METRICS,
  /** @deprecated Internal to the bundled reports and messages. */
  matrixOf,
  /** @deprecated Internal to the simulator; use the `Random` that you are given. */
  mix32,
  /** @deprecated Internal to the bundled reports and messages. */
  nameInWords,
  /** @deprecated Internal to `Journal` and `Checkpoints`; use those, or `DurableState`. */
  numberedFile,
  /** @deprecated Internal to `Journal` and `Checkpoints`; use those, or `DurableState`. */
  numbersOf,
  type PageLocation,
  /** @deprecated Internal to `Journal` and `Checkpoints`; use those, or `DurableState`. */
  PartStream,
  /** @deprecated Internal to `Journal` and `Checkpoints`; use those, or `DurableState`. */
  PartWriter,
  /** @deprecated Part of the interpreter, not of the API. */
  type PlayOptions,
  /** @deprecated Part of the interpreter, not of the API. */
  PlayTime,
  /** @deprecated Part of the interpreter, not of the API. */
  planGenerator,
  /** @deprecated Part of the interpreter, not of the API. */
  planOf,
  /** @deprecated Part of the interpreter, not of the API. */
  play,
  /** @deprecated Internal to deployments. */
  programTarget,
  /** @deprecated Internal to the simulator; use the `Random` that you are given. */
  RandomBase,
  /** @deprecated Internal to `faultline serve`; read its JSON routes. */
  type RunFacets,
  /** @deprecated Internal to `faultline serve`; read its JSON routes. */
  type RunSelection,
  /** @deprecated Internal to `Journal` and `Checkpoints`; use those, or `DurableState`. */
  readCheckpoint,
  /** @deprecated Internal to `faultline serve`; read its JSON routes. */
  type SitePage,
  /** @deprecated Internal to `faultline serve`; read its JSON routes. */
  type SitePlace,
  /** @deprecated Internal to `faultline serve`; read its JSON routes. */
  type SitePlugin,
  /** @deprecated Internal to the simulator; use the `Random` that you are given. */
  seedBits,
  /** @deprecated Internal to deployments. */
  serverTarget,
  /** @deprecated Internal to scenario resolution; read `env.settings` or `node.settings`. */
  settingsInForce,
  /** @deprecated Internal to the simulator; use the `Random` that you are given. */
  TimeKeyedRandom,
  /** @deprecated Internal to `History`; use its methods. */
  TxnPacker,
  /** @deprecated Part of the interpreter, not of the API. */
  unexcused,
  /** @deprecated Internal to the bundled reports and messages. */
  unknownName,
  /** @deprecated Internal to the bundled reports and messages. */
  visibleText,
  /** @deprecated Internal to `Journal` and `Checkpoints`; use those, or `DurableState`. */
  writeCheckpoint,
  /** @deprecated Internal to `Journal` and `Checkpoints`; use those, or `DurableState`. */
  writeEnd,
} from '../index.ts';
