# Failover, orchestration, containers and virtual machines.

- program: pcs
  needsRoot: true
  privilegedRead: status [--full | nodes | resources | corosync] | {cluster,quorum,resource} status | constraint | resource failcount show [<name>]
  notRead: cluster stop
  destructive: cluster destroy | resource {delete,remove}
  widensPrivilege: stonith-enabled=false | no-quorum-policy=ignore

- program: crm
  needsRoot: true
  privilegedRead: status [--full | nodes | resources | corosync]
  notRead: node standby
  destructive: configure {erase,delete}
  widensPrivilege: stonith-enabled=false | no-quorum-policy=ignore

- program: crm_mon
  needsRoot: true
  options: -<flags:Arfn>
  privilegedRead: -{<flags:Arfn>,}1{<flags:Arfn>,} | --one-shot
  notRead: -d

- program: corosync-quorumtool corosync-cfgtool
  privilegedRead: -s
  notRead: -e 1

- program: keepalived
  read: -t | --config-test | -v | --version
  notRead: -n

- program: consul
  read: members [-wan | -detailed] | info | version | operator raft list-peers | catalog {services,nodes,datacenters}
  notRead: leave
  routine: reload
  destructive: kv delete | snapshot restore

- program: vault
  read: status | version | operator raft list-peers
  notRead: operator seal
  changesCredentials: write | delete | kv {put,patch,destroy} | token {create,revoke} | operator {rekey,rotate,init}

- program: nomad
  read: (status | version | {node,job,deployment} status | server members | operator raft list-peers) [<name>...]
  notRead: job stop web

- program: helm
  options: -{a,A} | --{all,all-namespaces,failed,pending} | {-n,--namespace} <name>
  read: "{list,ls,history,version} <options> [<name>...]"
  notRead: rollback web
  destructive: uninstall | delete

- program: kubeadm
  privilegedRead: certs check-expiration | version
  notRead: upgrade apply
  destructive: reset
  changesCredentials: certs renew | token create

- program: kubectl oc k3s microk8s
  destructive: delete {pv,pvc,ns,{persistentvolume,persistentvolumeclaim,namespace,crd,customresourcedefinition}{s,}}{/*,\,*,}
  changesCredentials: "{create,delete,patch,edit} {secret,secrets,token}{/*,} | certificate approve"
  widensPrivilege: "{create,patch,edit} {cluster,}role{binding,}{s,}{/*,} | adm policy add-*"

# An image without a tag may be the only copy of the previous release.
- program: docker podman nerdctl
  routine: builder prune (-f | --force)
  destructive: "{system,container,volume} prune | down (-v | --volumes)"
  widensPrivilege: run --privileged

# A container's own files go with it. A command inside a container is judged by its own program.
- program: docker podman nerdctl
  destructive: rm
  unless: "{image,network,exec} rm"

- program: docker-compose
  destructive: rm | down (-v | --volumes)

- program: virsh
  privilegedRead: list [--all] | nodeinfo | {net,pool}-list | {dominfo,domstate,domblklist} <name>
  notRead: destroy web
  destructive: undefine | vol-{delete,wipe} | pool-delete | snapshot-{revert,delete}

- program: qm pct
  privilegedRead: list | status <number>
  notRead: stop 100
  destructive: destroy | rollback | delsnapshot

- program: pvecm
  privilegedRead: status | nodes
  notRead: expected 1
