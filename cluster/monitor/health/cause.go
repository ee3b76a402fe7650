package health

import (
	"cmp"
	"maps"
	"slices"
	"strings"

	"rpp-node/prover/platform/gpuremedy"
)

// Cause is the stable name of a kind of problem. Metrics and alerts select on it.
type Cause string

// Causes that concern the whole cluster.
const (
	NoLeader         Cause = "no-leader"
	NoMajority       Cause = "no-majority"
	StateUnknown     Cause = "state-unknown"
	NoDevice         Cause = "no-device"
	JobsStranded     Cause = "jobs-stranded"
	FamilyFrozen     Cause = "family-frozen"
	Overloaded       Cause = "overloaded"
	RecentRefusals   Cause = "refusals"
	PoolToken        Cause = "pool-token"
	TenantSuspended  Cause = "tenant-suspended"
	NodeDown         Cause = "node-down"
	NodeDrained      Cause = "node-drained"
	NodeQuarantine   Cause = "node-quarantined"
	DeviceQuarantine Cause = "device-quarantined"
	WorkerLink       Cause = "worker-link"
	SettingsDiffer   Cause = "settings-differ"
	RetentionLimited Cause = "retention-limited"
	SettingTooStrict Cause = "setting-too-strict"
	NoVote           Cause = "no-vote"
	VoterBehind      Cause = "voter-behind"
	OldRelease       Cause = "old-release"
)

// Causes that a node reports about itself.
const (
	NotReady        Cause = "not-ready"
	DiskFull        Cause = "disk-full"
	DiskStalled     Cause = "disk-stalled"
	DiskSlow        Cause = "disk-slow"
	KeysMissing     Cause = "keys-missing"
	FilesMissing    Cause = "files-missing"
	FilesLost       Cause = "files-lost"
	GPUMissing      Cause = "gpu-missing"
	GPUFailing      Cause = "gpu-failing"
	DeviceStuck     Cause = "device-stuck"
	Certificate     Cause = "certificate"
	OverBudget      Cause = "over-budget"
	RemovedVoter    Cause = "removed-voter"
	Stopping        Cause = "stopping"
	DataMissing     Cause = "data-missing"
	VoterLink       Cause = "voter-link"
	CannotReplicate Cause = "cannot-replicate"
	OpenFiles       Cause = "open-files"
	// NodeFault is every other problem of a node, and every cause that this release does not know.
	NodeFault Cause = "node-fault"
)

const linkRemedy = "check the firewall and the MTU between NAME and the other voters (see \"A link between voters fails\" in the runbook)"

// These parts of the reason of a VoterLink or CannotReplicate finding say that the network may not be at fault.
const (
	RefusedLink = "a clock may be wrong: certificates are refused"
	SilentVoter = "it does not answer the leader"
)

// remedies says what to do about each cause. NAME stands for the subject of the finding. A node
// sends only the cause of its problems, so it cannot suggest commands to an operator.
var remedies = map[Cause]string{
	NoLeader: "an election takes a second or two; if this lasts, bring a majority of the voters back, or let them reach each other",
	NoMajority: "start the voters that are down; accepted jobs are not lost in the meantime. If all their disks are lost, " +
		"see 'rpp-node recover --help'",
	StateUnknown:     "only a leader knows these; if the cluster has a leader, ask that node with --api, and check its load and its network",
	NoDevice:         "start a worker, undo a drain with 'rpp-node cluster drain NODE --undo', or lift a quarantine with 'rpp-node cluster quarantine lift'",
	JobsStranded:     "start a worker that can prove these jobs, or cancel them; 'rpp-node jobs show ID' shows what a waiting job lacks",
	FamilyFrozen:     "see the reason with 'rpp-node incident list'; when the incident is resolved, run 'rpp-node incident lift ID'",
	Overloaded:       "add workers, or have tenants submit fewer jobs; 'rpp-node capacity report' shows the load",
	RecentRefusals:   "read the leader's log",
	PoolToken:        "run 'rpp-node tokens create worker --pool NAME --limit N --ttl DURATION', and give the new token to the pool's machines",
	TenantSuspended:  "to accept its jobs again, run 'rpp-node tenants resume NAME'",
	NodeDown:         "start NAME again, or repair its network",
	NodeDrained:      "to give it work again, run 'rpp-node cluster drain NAME --undo'",
	NodeQuarantine:   "see the reason with 'rpp-node cluster quarantine list', fix the cause, then run 'rpp-node cluster quarantine lift node NAME'",
	DeviceQuarantine: "see the reason with 'rpp-node cluster quarantine list', fix the cause, then run 'rpp-node cluster quarantine lift device NAME'",
	WorkerLink: "allow connections from NAME to the API addresses of these workers, which 'rpp-node cluster members' lists; " +
		"the cluster tries again by itself",
	SettingsDiffer: "choose one value for the cluster with 'rpp-node cluster settings set NAME VALUE'; 'rpp-node cluster settings' lists the values",
	RetentionLimited: "copy the proofs that you need for longer with 'rpp-node cluster backup', and choose a time that the cluster " +
		"can keep with 'rpp-node cluster settings set NAME VALUE'",
	SettingTooStrict: "choose another value with 'rpp-node cluster settings set NAME VALUE', or undo it with 'rpp-node cluster settings reset NAME'",
	NoVote:           "upgrade or start NAME, or let it and the other voters reach each other; if you no longer want it, run 'rpp-node cluster remove NAME'",
	VoterBehind:      "wait while NAME copies the log; if this persists, check the disk, the load and the network of NAME",
	OldRelease:       "upgrade every node to 0.9.0 first, or stop all nodes, upgrade them, and start them again",

	NotReady: "this is normal while a node starts and during an election; if it persists, check that NAME can reach the " +
		"voters and that a majority of them is running",
	DiskFull: "free disk space on NAME, or enlarge its volume; if witnesses or proofs fill the disk, keep them for less time " +
		"(see \"A disk fills\" in the runbook)",
	DataMissing: "if the data directory of NAME was moved or unmounted, put it back and start the node again; if it was deleted, " +
		"replace the node (see \"A data directory is gone\" in the runbook)",
	Stopping:        "read the log of NAME, fix the cause, and start the node again",
	VoterLink:       linkRemedy,
	CannotReplicate: linkRemedy,
	DiskStalled:     "check the volume and the kernel log of NAME, or replace the node (see \"A disk stalls\" in the runbook)",
	DiskSlow:        "move the data directory of NAME to a faster disk, or stop other programs that write to it",
	OpenFiles:       "raise the limit on open files of NAME (ulimit -n, or LimitNOFILE for systemd) and restart the node, or reduce the connections to it",
	KeysMissing:     "the node fetches its keys automatically; if this persists, run 'rpp-node validator proofs preload --wait'",
	FilesMissing:    "keep all voters running while NAME copies the files; if the number does not fall, check the disk and the network of NAME",
	FilesLost:       "register a lost circuit again; for a lost proof, delete the job and submit it again, or restore a backup (see \"Files are lost\" in the runbook)",
	GPUMissing:      "run 'rpp-node gpu list' and 'rpp-node gpu check' on the machine of NAME, fix the driver or the node's access to the GPU, and restart the node",
	GPUFailing: "check with 'nvidia-smi' and the kernel log of NAME whether another program holds the GPU's memory or the GPU has " +
		"a fault; the node tests the GPU again by itself",
	DeviceStuck: "reset the GPU or reboot the machine of NAME; the device returns to service when its process has ended",
	Certificate: "see \"A certificate ends\" in the runbook",
	OverBudget:  "run 'rpp-node diag latency', and read the log of NAME",
	RemovedVoter: "stop the removed voter, and erase its data directory; until then it can read its copy of the data, " +
		"and clients may mistake it for the cluster",
	NodeFault: "read the log of NAME, and run 'rpp-node preflight' on its machine",
}

// Causes lists every cause in alphabetical order.
func Causes() []Cause { return slices.Sorted(maps.Keys(remedies)) }

// known returns the cause itself if this release knows it, and NodeFault otherwise.
func (c Cause) known() Cause {
	if _, ok := remedies[c]; ok {
		return c
	}
	return NodeFault
}

func (c Cause) remedy(subject string) string {
	return strings.ReplaceAll(remedies[c], "NAME", subject)
}

// usualRemedy returns the remedy of a finding's cause. The start and the calibration of devices have the cause NotReady,
// but do not depend on the voters.
func (f *Finding) usualRemedy() string {
	if f.Cause == NotReady && strings.HasSuffix(f.Reason, "starting its devices") {
		return "wait until the devices of " + f.Subject + " have started; if this persists, read its log and check the load of its machine"
	}
	if f.Cause == NotReady && strings.HasSuffix(f.Reason, "calibrating its devices") {
		return "wait until " + f.Subject + " has measured the speed of its devices, which it does at each start; if this persists, read its log"
	}
	if strings.Contains(f.Reason, RefusedLink) {
		return "compare the clocks of all voters, and correct the wrong clock; if they agree, see \"A certificate ends\" in the runbook"
	}
	if strings.HasSuffix(f.Reason, SilentVoter) {
		return "read the log of " + f.Subject + ", and check its clock and its network (see \"A link between voters fails\" in the runbook)"
	}
	if action := gpuremedy.For(f.Reason); action != "" {
		repair := "on the machine of " + cmp.Or(f.Subject, "this node") + ", " + action
		switch f.Cause {
		case GPUMissing:
			return repair + "; then restart the node"
		case GPUFailing:
			return repair + "; the node tests the GPU again by itself"
		}
	}
	return f.Cause.remedy(f.Subject)
}
