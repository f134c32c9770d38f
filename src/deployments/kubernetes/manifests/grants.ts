/** What the roles of a user's manifests allow the application to do through the API server. */

interface RoleFields {
  readonly rules?: readonly { readonly verbs?: readonly string[]; readonly resources?: readonly string[] }[];
  readonly roleRef?: { readonly kind: string; readonly name: string };
}

/** The manifests do not show the rules of a ClusterRole. Of the built-in ones, `view` only reads. */
export function grantsWrite(objects: readonly object[], verb: RegExp, resource: RegExp): boolean {
  const covers = (names: readonly string[] | undefined, wanted: RegExp): boolean =>
    (names ?? []).some((name) => name === '*' || wanted.test(name));
  return (objects as readonly RoleFields[]).some(
    ({ rules, roleRef }) =>
      (roleRef?.kind === 'ClusterRole' && roleRef.name !== 'view') ||
      rules?.some(({ verbs, resources }) => covers(verbs, verb) && covers(resources, resource)),
  );
}
