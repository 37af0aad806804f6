import { Option } from '@commander-js/extra-typings';
import {
  addDiscoveryOptions,
  type CommandDeps,
  configOption,
  homeOption,
  isDefaultValue,
  jsonOption,
  labSubjectOption,
  machinesOption,
  type ParentCommand,
  portOption,
  profileOption,
  programOption,
  storesOption,
  typeOption,
} from './options.js';
import { reasonerOption } from './reasoner-option.js';

export function addLifecycleCommands(parent: ParentCommand, { screen, done, run }: CommandDeps): void {
  parent
    .command('demo')
    .description('Start a fresh lab (a local test cluster), inject a fault and watch the repair live')
    .addOption(homeOption())
    .addOption(labSubjectOption())
    .option('--fault <name>', 'Fault to inject (default: a process failure)')
    .option(
      '--unlisted',
      'Unless --fault is given, inject a fault for which Medic has no specific diagnostic rule, as `npm start` does',
    )
    .option('--target <node>', 'Target node (default: depends on the fault, such as the store with the most leaders)')
    .addOption(reasonerOption())
    .option('--summary <file>', 'Write the results to a JSON file')
    .option('--knowledge <dir>', 'Directory of runbooks and post-mortems to read and add to (default: none)')
    .addOption(profileOption())
    .addOption(storesOption())
    .addOption(machinesOption())
    .option('--playbooks <dir>', 'Playbooks to try before the built-in repairs (requires --machines)')
    .addOption(programOption('pd-server'))
    .addOption(programOption('tikv-server'))
    .addOption(portOption('temporal-port', 'Temporal port'))
    .addOption(portOption('ui-port', 'Temporal web UI port'))
    .addOption(portOption('metrics-port', 'Port for /metrics'))
    .action(async (options, command) => {
      const { demo } = await import('../demo.js');
      done(await demo({ ...options, isUsualProfile: isDefaultValue(command, 'profile') }, screen));
    });
  parent
    .command('up')
    .description('Run Temporal and a worker for the services in medic.yaml, or for a lab, until Ctrl-C')
    .addOption(homeOption())
    .addOption(configOption())
    .addOption(typeOption())
    .addOption(reasonerOption())
    .addOption(profileOption())
    .addOption(storesOption())
    .addOption(portOption('temporal-port', 'Temporal port'))
    .addOption(portOption('ui-port', 'Temporal web UI port'))
    .addOption(portOption('metrics-port', 'Port for /metrics'))
    .action(async (options, command) => {
      const { up } = await import('../up.js');
      done(await up({ ...options, isUsualProfile: isDefaultValue(command, 'profile') }, screen));
    });
  parent
    .command('worker')
    .description('Run one of several workers, which can be on different machines, until Ctrl-C')
    .addOption(
      new Option('--store <place>', 'Directory or s3://bucket/prefix shared by all workers').env('MEDIC_STORE'),
    )
    .addOption(homeOption())
    .addOption(configOption())
    .addOption(reasonerOption())
    .addOption(portOption('metrics-port', 'Port for /metrics'))
    .action(run(async () => (await import('../worker.js')).worker));
  parent
    .command('status')
    .description('Show running processes, monitored clusters and tickets that need a person')
    .addOption(homeOption())
    .addOption(jsonOption())
    .action(run(async () => (await import('../status.js')).status));
  parent
    .command('down')
    .description('Stop the running `up`, `demo` or `observe` and wait for it to exit')
    .addOption(homeOption())
    .action(run(async () => (await import('../down.js')).down));
  const observing = parent
    .command('observe')
    .description('Monitor your cluster in read-only mode until Ctrl-C')
    .option('--subject <name>', 'Name for the cluster (default: its type, such as tikv)')
    .addOption(homeOption())
    .addOption(configOption())
    .addOption(reasonerOption())
    .addOption(profileOption().default('real' as const))
    .addOption(portOption('temporal-port', 'Temporal port'))
    .addOption(portOption('ui-port', 'Temporal web UI port'))
    .addOption(portOption('metrics-port', 'Port for /metrics'))
    .action(run(async () => (await import('../observe.js')).observe));
  addDiscoveryOptions(observing, 'observe');
  const beginning = parent
    .command('init')
    .description('Generate a starter medic.yaml from a running cluster or a template')
    .option('--template <name>', 'Generate the configuration from a template: etcd, nginx or postgresql')
    .option('--kube <namespace[/name]>', 'Discover a StatefulSet or a TiDB Operator cluster in Kubernetes')
    .option('--kubeconfig <file>', 'Kubeconfig for --kube (default: as for kubectl)')
    .option('--context <name>', 'Kubeconfig context for --kube (default: the current one)')
    .option(
      '--compose <file>',
      'Discover the nodes of a Docker Compose deployment, given its Compose file or project name',
    )
    .option('--subject <name>', 'Name for the cluster (default: its TiUP name, or tikv)')
    .option('--out <file>', 'Output file; an existing file is never overwritten', 'medic.yaml')
    .action(run(async () => (await import('../init.js')).init));
  addDiscoveryOptions(beginning, 'init');
  parent
    .command('notify')
    .description('Test the notification targets in medic.yaml')
    .command('test')
    .description('Send one test notification to each target')
    .addOption(configOption())
    .addOption(jsonOption())
    .action(run(async () => (await import('../notify.js')).testNotify));
  const examining = parent
    .command('doctor')
    .description('Check the installation and configuration, and suggest fixes')
    .addOption(homeOption())
    .addOption(configOption())
    .option('--model [name]', 'Make one small paid call to a model (default: the primary model)')
    .option('--offline', 'Check only files and make no connections, for example in CI')
    .addOption(jsonOption())
    .action(run(async () => (await import('../doctor.js')).doctor));
  addDiscoveryOptions(examining, 'doctor');
}
