# Message brokers and job queues.

- program: rabbitmqctl
  needsRoot: true
  options: &rabbitmq -q | -s | -p {/,<name>} | --vhost {/,<name>} | --{quiet,silent,no-table-headers} | --formatter <id>
  privilegedRead: |
    status | cluster_status | ping | version
    list_{queues,unresponsive_queues,connections,channels,consumers,exchanges,bindings} <options> [<name>...]
    list_{vhosts,users,policies,permissions,feature_flags} <options> [<name>...]
    list_{vhost,user}_limits <options> [--global | --user <name>]
  notRead: stop_app
  routine: rotate_logs | resume_listeners
  changesCredentials: "{add,delete}_user | {change,clear}_password | {set,clear}_*permissions* | set_user_tags"

- program: rabbitmqctl rabbitmqadmin
  destructive: purge{_queue,} | delete{_queue,_vhost,} | {force_,}reset | forget_cluster_node

- program: rabbitmq-diagnostics
  needsRoot: true
  options: *rabbitmq
  privilegedRead: |
    status | cluster_status | ping | alarms | listeners | memory_breakdown | server_version
    check_{running,alarms,local_alarms,port_connectivity,virtual_hosts}
  notRead: erlang_cookie_hash

- program: rabbitmq-queues
  needsRoot: true
  options: *rabbitmq
  privilegedRead: quorum_status <options> <name> | check_if_node_is_quorum_critical
  notRead: shrink rabbit@a
  routine: rebalance {all,quorum,classic,stream}
  destructive: shrink | delete_member

- program: rabbitmq-plugins
  privilegedRead: list [-<flags:eEvm>]...
  notRead: disable rabbitmq_shovel

# Kafka's tools print the unknown keys in their `--command-config`, so they would print the lines of any other file.
- program: kafka-topics kafka-topics.sh
  options: |
    --{bootstrap-server,zookeeper} <host> | --command-config <path>.{properties,props,conf,config,cfg} | --topic <name>
    --{exclude-internal,topics-with-overrides} | --{under-replicated,under-min-isr,at-min-isr,unavailable}-partitions
  read: --list | --describe
  notRead: --alter --partitions 9

- program: kafka-consumer-groups kafka-consumer-groups.sh
  options: |
    --{bootstrap-server,zookeeper} <host> | --command-config <path>.{properties,props,conf,config,cfg}
    --group <name> | --{all-groups,members,offsets,state,verbose}
  read: --list | --describe
  notRead: --reset-offsets --to-latest --execute

- program: kafka-configs kafka-configs.sh
  options: |
    --bootstrap-server <host> | --command-config <path>.{properties,props,conf,config,cfg}
    --entity-type {topics,brokers} | --{entity-name,topic,broker} <name> | --entity-default | --all
  read: --describe
  notRead: --alter --add-config retention.ms=1

- program: kafka-log-dirs kafka-log-dirs.sh
  options: --bootstrap-server <host> | --command-config <path>.{properties,props,conf,config,cfg} | --{broker,topic}-list <list>
  read: --describe
  notRead: --describe > /etc/motd

- program: kafka-broker-api-versions kafka-broker-api-versions.sh kafka-get-offsets kafka-get-offsets.sh
  read: "[--bootstrap-server <host> | --command-config <path>.{properties,props,conf,config,cfg} | --topic <name>]..."
  notRead: "> /etc/motd"

- program: kafka-metadata-quorum kafka-metadata-quorum.sh
  options: --bootstrap-server <host> | --command-config <path>.{properties,props,conf,config,cfg}
  read: describe [--status | --replication]
  notRead: remove-controller

- program: kafka-reassign-partitions kafka-reassign-partitions.sh kafka-acls kafka-acls.sh
  options: --bootstrap-server <host> | --command-config <path>.{properties,props,conf,config,cfg}
  read: --list
  notRead: --cancel

- program: kafka-leader-election kafka-leader-election.sh
  options: --bootstrap-server <host> | --all-topic-partitions | --topic <name> | --partition <number>
  routine: --election-type {preferred,PREFERRED}
  destructive: "*unclean"

- program: kafka-*
  destructive: --delete{-offsets,} | --reset-offsets --execute | --execute --reset-offsets | --offset-json-file | format

- program: kcat kafkacat
  options: -b <host> | -t <name> | -J
  read: -{L,LJ}
  notRead: -P

- program: zkServer.sh
  read: status
  notRead: stop

- program: zkCli.sh
  read: "[-server <host>] {ls,stat} <path>"
  notRead: create /a

- program: zkCli.sh zookeeper-shell*
  destructive: delete | deleteall | rmr | set

- program: vmq-admin
  privilegedRead: "{cluster,listener,metrics,plugin} show"
  notRead: cluster leave

- program: nats
  read: "{stream,consumer} {ls,report,info} [<name>...] | server {list,info}"
  notRead: pub orders a
  destructive: "{stream,consumer,kv,object} {purge,rm,rmm,del,delete}"

- program: mosquitto_passwd
  changesCredentials: <nothing>

# It loads the application's code.
- program: celery
  routine: "[-A <word>] (status | inspect {ping,stats,active_queues})"
  destructive: purge
