import { Argument, Option } from '@commander-js/extra-typings';
import { ACCESS_LEVELS } from '../../../src/host/settings.js';
import {
  addDiscoveryOptions,
  type CommandDeps,
  collect,
  configOption,
  homeOption,
  identityOption,
  isDefaultValue,
  jsonOption,
  labTypeOption,
  machinesOption,
  type ParentCommand,
  portOption,
  profileOption,
  programOption,
  serviceOption,
  storesOption,
  typeOption,
} from './options.js';
import { reasonerOption } from './reasoner-option.js';

export function addLifecycleCommands(parent: ParentCommand, { screen, done, run }: CommandDeps): void {
  parent
    .command('demo')
    .summary('Watch Medic repair a fault in a lab (a local test cluster)')
    .description('Start a fresh lab (a local test cluster), inject a fault and watch the repair live')
    .addOption(homeOption())
    .addOption(labTypeOption())
    .addOption(
      new Option('--alerts', 'Show `investigate` on sample alerts instead').conflicts([
        'fault',
        'machines',
        'reasoner',
        'summary',
      ]),
    )
    .option('--fault <name>', 'Fault to inject (default: a process failure)')
    .option(
      '--unlisted',
      'Unless --fault is given, inject a fault for which Medic has no specific diagnostic rule, as `npm start` does',
    )
    .option('--target <node>', 'Target node (default: depends on the fault, such as the store with the most leaders)')
    .addOption(reasonerOption())
    .option('--verbose', "Show the ticket's timeline, with every query and possible cause")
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
    .action(async ({ type, ...options }, command) => {
      if (options.alerts) return done(await (await import('../demo-alerts/demo.js')).demoAlerts(options, screen));
      const { demo } = await import('../demo.js');
      done(await demo({ ...options, subject: type, isUsualProfile: isDefaultValue(command, 'profile') }, screen));
    });
  const beginning = parent
    .command('init')
    .summary('Write a medic.yaml for your services')
    .description(
      'Write a starter medic.yaml. Without options, ask where the service is, or in a script inspect this machine',
    )
    .option(
      '--prometheus <url>',
      "Explain this Prometheus's alerts. Add --inventory for the hosts, and --access to also draft their services",
    )
    .option(
      '--host <host>',
      'Draft the systemd services of a host: `local`, or [USER@]HOST[:PORT] over SSH. Can be repeated',
      collect,
    )
    .option('--inventory <path>', 'Draft the systemd services of every host in an Ansible inventory')
    .addOption(
      new Option(
        '--access <level>',
        'What Medic may do on these hosts. With restart or repair, you become an approver (default: read)',
      ).choices(ACCESS_LEVELS),
    )
    .option('--stateless <services>', 'The services on these hosts that have no data, separated by commas', collect)
    .addOption(identityOption())
    .option('--ssh-config <file>', 'SSH configuration file for these hosts (default: as for ssh)')
    .option(
      '--template <name>',
      'Write an entry that uses a pack: etcd, haproxy, mariadb, mysql, nginx, patroni or postgresql',
    )
    .option(
      '--kube <namespace[/name]>',
      'Draft the workloads and TiDB Operator clusters of a Kubernetes namespace. Can be repeated',
      collect,
    )
    .option('--kubeconfig <file>', 'Kubeconfig for --kube (default: as for kubectl)')
    .option('--context <name>', 'Kubeconfig context for --kube (default: the current one)')
    .option(
      '--compose <file>',
      'Draft the services of a Docker Compose project, given its file or name. Can be repeated',
      collect,
    )
    .addOption(serviceOption('Name for the service (default: its TiUP name, or tikv)'))
    .option('--out <file>', 'Output file; an existing file is never overwritten', 'medic.yaml')
    .option('--append', 'Add the services to the output file if it exists')
    .action(run(async () => (await import('../init.js')).init));
  addDiscoveryOptions(beginning, 'init');
  parent
    .command('access')
    .summary('Print the script that grants Medic access to your hosts')
    .description('Print a script, to run as root on each host, that grants Medic an access level')
    .addArgument(new Argument('[level]', "the level (default: each host's `access`)").choices(ACCESS_LEVELS))
    .option('--host <name>', 'Only this host')
    .option('--user <name>', 'Login user (default: as for ssh)')
    .option('--ansible', 'Print an Ansible play instead')
    .addOption(configOption())
    .action(run(async () => (await import('../access.js')).printAccess));
  const examining = parent
    .command('doctor')
    .summary("Check Medic's own installation and configuration")
    .description('Check the installation and configuration, and suggest fixes')
    .addOption(homeOption())
    .addOption(configOption())
    .option('--all', 'Also show the checks that passed, and the notes')
    .option('--sql', 'Also print the optional SQL that lets Claude write its own queries')
    .option('--model [name]', 'Make one small paid call to a model (default: the primary model)')
    .option('--offline', 'Check only files and make no connections, for example in CI')
    .addOption(jsonOption())
    .action(run(async () => (await import('../doctor.js')).doctor));
  addDiscoveryOptions(examining, 'doctor');
  parent
    .command('up')
    .summary('Monitor and repair the services in medic.yaml, until Ctrl-C')
    .description('Run Temporal and a worker for the services and alerts in medic.yaml, or for a lab, until Ctrl-C')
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
      const hasLabFlags = !['type', 'stores'].every((flag) => isDefaultValue(command, flag));
      done(await up({ ...options, hasLabFlags, isUsualProfile: isDefaultValue(command, 'profile') }, screen));
    });
  parent
    .command('down')
    .summary('Stop Medic')
    .description('Stop the running `up`, `demo` or `server observe` and wait for it to exit')
    .addOption(homeOption())
    .action(run(async () => (await import('../down.js')).down));
}
