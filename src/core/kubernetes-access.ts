/** The Kubernetes cluster of a run. This is stored with the scenario, so it holds no credentials. */
export interface KubernetesAccess {
  /** The context in the kubeconfig. The current context is never used in its place. */
  readonly context: string;
  /** faultline's node image, under a name by which the cluster can pull it. */
  readonly agentImage?: string;
  /** More labels for the run's namespace, such as its Pod Security level. */
  readonly namespaceLabels?: Readonly<Record<string, string>>;
}
