export interface Component {
  /** The name of the drafted service. */
  readonly name: string;
  /** TiUP names a node's unit and folders `ROLE-PORT`. */
  readonly role: string;
  readonly port: number;
  readonly logs?: readonly string[];
  readonly config?: string;
  readonly hasData?: true;
  /** The component that it depends on, if that is not the cluster itself. */
  readonly behind?: string;
}

/** The sections of a topology that become plain services, with TiUP's defaults. */
export const COMPONENTS = {
  tidb_servers: { name: 'tidb', role: 'tidb', port: 4000, logs: ['tidb.log', 'tidb_stderr.log'], config: 'tidb.toml' },
  cdc_servers: {
    name: 'ticdc',
    role: 'cdc',
    port: 8300,
    logs: ['cdc.log', 'cdc_stderr.log'],
    config: 'cdc.toml',
    hasData: true,
  },
  tiproxy_servers: { name: 'tiproxy', role: 'tiproxy', port: 6000, config: 'tiproxy.toml', behind: 'tidb' },
  kvcdc_servers: { name: 'kvcdc', role: 'tikv-cdc', port: 8600, hasData: true },
  pump_servers: { name: 'pump', role: 'pump', port: 8250, hasData: true },
  drainer_servers: { name: 'drainer', role: 'drainer', port: 8249, hasData: true, behind: 'pump' },
  tso_servers: { name: 'tso', role: 'tso', port: 3379, hasData: true },
  scheduling_servers: { name: 'scheduling', role: 'scheduling', port: 3379, hasData: true },
  tidb_dashboard_servers: { name: 'dashboard', role: 'tidb-dashboard', port: 12333, hasData: true },
} satisfies Record<string, Component>;
