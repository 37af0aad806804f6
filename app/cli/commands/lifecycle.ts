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

/** Registers `demo`, `up`, `worker`, `status`, `down`, `observe`, `init`, `notify test` and `doctor`. */
export function addLifecycleCommands(parent: ParentCommand, { screen, done }: CommandDeps): void {
  parent
    .command('demo')
    .helpGroup('Run:')
    .description('a fresh lab, one fault, and the whole repair, live')
    .addOption(homeOption())
    .addOption(labSubjectOption())
    .option('--fault <name>', 'what to break (default: one of its processes)')
    .option('--target <node>', 'what to hit (default: the one that matters most)')
    .addOption(reasonerOption())
    .option('--summary <file>', 'write the numbers as JSON')
    .option('--knowledge <dir>', 'what is remembered, and added to (default: nothing, as the lab is new)')
    .addOption(profileOption())
    .addOption(storesOption())
    .addOption(machinesOption())
    .option('--playbooks <dir>', 'with --machines: playbooks to try; they go before the repairs of the catalogue')
    .addOption(programOption('pd-server'))
    .addOption(programOption('tikv-server'))
    .addOption(portOption('temporal-port', 'port of Temporal'))
    .addOption(portOption('ui-port', 'port of its web UI'))
    .addOption(portOption('metrics-port', 'port of /metrics'))
    .action(async (options, command) => {
      const { demo } = await import('../demo.js');
      done(await demo({ ...options, isUsualProfile: isDefaultValue(command, 'profile') }, screen));
    });
  parent
    .command('up')
    .helpGroup('Run:')
    .description('Temporal, a worker, and the subjects of medic.yaml or a lab, until Ctrl-C')
    .addOption(homeOption())
    .addOption(configOption())
    .addOption(typeOption())
    .addOption(reasonerOption())
    .addOption(profileOption())
    .addOption(storesOption())
    .addOption(portOption('temporal-port', 'port of Temporal'))
    .addOption(portOption('ui-port', 'port of its web UI'))
    .addOption(portOption('metrics-port', 'port of /metrics'))
    .action(async (options, command) => {
      const { up } = await import('../up.js');
      done(await up({ ...options, isUsualProfile: isDefaultValue(command, 'profile') }, screen));
    });
  parent
    .command('worker')
    .helpGroup('Run:')
    .description('one of several workers, on as many machines as you like, until Ctrl-C')
    .addOption(new Option('--store <place>', 'folder or s3://bucket/prefix that all of them reach').env('MEDIC_STORE'))
    .addOption(homeOption())
    .addOption(configOption())
    .addOption(reasonerOption())
    .addOption(portOption('metrics-port', 'port of /metrics'))
    .action(async (options) => {
      const { worker } = await import('../worker.js');
      done(await worker(options, screen));
    });
  parent
    .command('status')
    .helpGroup('Run:')
    .description('what runs on this home, what it watches, and who is waited for')
    .addOption(homeOption())
    .addOption(jsonOption())
    .action(async (options) => {
      const { status } = await import('../status.js');
      done(await status(options, screen));
    });
  parent
    .command('down')
    .helpGroup('Run:')
    .description('end the `up`, `demo` or `observe` of this home, and wait for it')
    .addOption(homeOption())
    .action(async (options) => {
      const { down } = await import('../down.js');
      done(await down(options, screen));
    });
  const observing = parent
    .command('observe')
    .helpGroup('Run:')
    .description('watch a cluster of yours, read-only, until Ctrl-C')
    .option('--subject <name>', 'what to call it (default: as its type, tikv)')
    .addOption(homeOption())
    .addOption(configOption())
    .addOption(reasonerOption())
    .addOption(profileOption().default('real' as const))
    .addOption(portOption('temporal-port', 'port of Temporal'))
    .addOption(portOption('ui-port', 'port of its web UI'))
    .addOption(portOption('metrics-port', 'port of /metrics'))
    .action(async (options) => {
      const { observe } = await import('../observe.js');
      done(await observe(options, screen));
    });
  addDiscoveryOptions(observing, 'observe');
  const beginning = parent
    .command('init')
    .helpGroup('Run:')
    .description('write a first medic.yaml, from what TiUP knows of a cluster or from what a PD says')
    .option('--subject <name>', 'what to call the cluster (default: as TiUP does, or tikv)')
    .option('--out <file>', 'where to; an existing file is not touched', 'medic.yaml')
    .action(async (options) => {
      const { init } = await import('../init.js');
      done(await init(options, screen));
    });
  addDiscoveryOptions(beginning, 'init');
  parent
    .command('notify')
    .helpGroup('Run:')
    .description('test: tell everybody in medic.yaml that this is a test')
    .command('test')
    .description('send each target one notification, now')
    .addOption(configOption())
    .addOption(jsonOption())
    .action(async (options) => {
      const { testNotify } = await import('../notify.js');
      done(await testNotify(options, screen));
    });
  const examining = parent
    .command('doctor')
    .helpGroup('Run:')
    .description('what is in order, and what to do about the rest')
    .addOption(homeOption())
    .addOption(configOption())
    .option('--model [name]', 'make one small paid call to a model (default: the one that thinks first)')
    .option('--offline', 'check files only and connect to nothing, as in CI')
    .addOption(jsonOption())
    .action(async (options) => {
      const { doctor } = await import('../doctor.js');
      done(await doctor(options, screen));
    });
  addDiscoveryOptions(examining, 'doctor');
}
