package config

import (
	"cmp"
	"time"

	"rpp-node/scheduler"
)

// Config is a node's configuration.
type Config struct {
	Node     Node     `toml:"node" comment:"The node's name and data directory."`
	Listen   Listen   `toml:"listen" comment:"The addresses that this node listens on, and the addresses at which other nodes reach it."`
	Cluster  Cluster  `toml:"cluster" comment:"Values with which the first node founds the cluster. Later edits of chain_id, security_floor and min_version have no effect."`
	Devices  Devices  `toml:"devices" comment:"The processes that make proofs on this node."`
	Limits   Limits   `toml:"limits" comment:"Limits on accepting and scheduling jobs. Except for request_bytes, they are the first values of a new cluster: later, use 'rpp-node cluster settings set'."`
	Store    Store    `toml:"store" comment:"Disk and memory use of the node's store."`
	Health   Health   `toml:"health" comment:"Thresholds above which /health reports the node as degraded."`
	Log      Log      `toml:"log" comment:"Logging and tracing."`
	Advanced Advanced `toml:"advanced" comment:"Timings. The defaults suit a local network. For a running cluster, change lease and heartbeat with 'rpp-node cluster settings set'."`
}

// Node holds the node's name and data directory.
type Node struct {
	Name string `toml:"name" comment:"Name of the node, unique in the cluster: at most 32 lower-case letters, digits and dashes. Empty means the host name."`
	Data string `toml:"data" comment:"Data directory. It is created if it does not exist."`
}

// Listen holds the node's listen and advertised addresses.
type Listen struct {
	API             string `toml:"api" comment:"host:port for TLS connections: the API, worker sessions and Raft."`
	AdvertiseAPI    string `toml:"advertise_api" comment:"host:port at which other nodes reach the API. Empty means the value of api, which must then name a host."`
	Gossip          string `toml:"gossip" comment:"host:port for gossip, over both UDP and TCP."`
	AdvertiseGossip string `toml:"advertise_gossip" comment:"host:port at which other nodes reach gossip. Empty means the value of gossip."`
	HTTP            string `toml:"http" comment:"host:port for status, health and metrics over plain HTTP. It must be a loopback address; empty disables it. It shows no jobs or tenants. The TLS port serves the same paths in full to operators and auditors."`
}

// Cluster holds the settings that are the same on all nodes.
type Cluster struct {
	ChainID       uint64   `toml:"chain_id" comment:"ID of the chain that proofs are bound to. Use 0 for development."`
	SecurityFloor float64  `toml:"security_floor" comment:"Minimum proven bits of security for the built-in circuits. Jobs with fewer bits are refused. 0 allows development profiles. Later, use 'rpp-node cluster settings set'."`
	MinVersion    uint32   `toml:"min_version" comment:"Minimum circuit version with which a new cluster starts. With 0, a superseded version is refused unless the caller accepts it. Later, use 'rpp-node cluster min-version'."`
	GossipCIDRs   []string `toml:"gossip_cidrs" comment:"Networks from which gossip is accepted. Empty means all networks."`
}

// MaxGPUSlots is the largest value of devices.gpu_slots.
const MaxGPUSlots = 8

// Devices configures the processes that make proofs on the node.
type Devices struct {
	Count            int      `toml:"count" comment:"Number of device processes. -1 means none on a voter. On a worker, it means one for every 32 cores as far as the memory allows, or one if threads is set."`
	Threads          int      `toml:"threads" comment:"Number of threads for each device. 0 means all cores divided by count."`
	Memory           Bytes    `toml:"memory" comment:"Memory limit for each device, such as 4GiB. 0 means three quarters of the machine's memory divided by count."`
	TimeLimit        Duration `toml:"time_limit" comment:"Time limit for one proof, such as 10m, except for users' circuits. The shorter of the worker's and the cluster's value applies, unless 'rpp-node cluster settings set' has set it."`
	CircuitTimeLimit Duration `toml:"circuit_time_limit" comment:"Time limit for one proof of a user's circuit. With 0s, an attempt ends only after a time without progress, which is 20 times the predicted time of one thread, at least two minutes, and at least an hour in a second attempt. The shorter of the worker's and the cluster's value applies, unless 'rpp-node cluster settings set' has set it."`
	UseGPU           bool     `toml:"use_gpu_acceleration" comment:"Prove on GPUs. Each GPU counts as one device for threads and memory, and count = -1 then adds no CPU device. PLONKY3_GPU_DISABLE=1 overrides this setting."`
	GPUs             []string `toml:"gpus" comment:"GPUs to use, by UUID or by names such as cuda:0 or opencl:1. Empty means the GPUs that 'rpp-node gpu list' shows."`
	GPUSlots         int      `toml:"gpu_slots" comment:"Number of proofs that each GPU makes at a time, from 1 to 8. 0 means up to 4, as far as the GPU's threads and memory allow."`
}

// UsualCircuitTime is the time limit for a user's circuit whose prediction does not ask for more.
func (d Devices) UsualCircuitTime() time.Duration {
	return cmp.Or(time.Duration(d.CircuitTimeLimit), time.Hour)
}

// Limits holds the limits on accepting and scheduling jobs.
type Limits struct {
	QueueJobs  int      `toml:"queue_jobs" comment:"Maximum number of waiting or running jobs in the whole cluster."`
	TenantJobs int      `toml:"tenant_jobs" comment:"Maximum number of waiting or running jobs of one tenant."`
	QueueWait  Duration `toml:"queue_wait" comment:"If a tenant's own jobs would keep a new job waiting for longer than this, such as 30s, the client is told to retry later. Jobs of users' circuits may wait for any time."`
	Bodies     Bytes    `toml:"request_bytes" comment:"Maximum total size of the request bodies in memory at one time. A value below 90MiB counts as 90MiB."`
	KeyGrace   Duration `toml:"key_grace" comment:"How long jobs and leases of the previous key epoch remain valid after 'keys rotate', such as 1h. 0s ends them immediately."`
	SplitMax   int      `toml:"split_max" comment:"Maximum number of idle devices that may share one proof, from 1 to 16. 1 disables splitting."`
	SplitCells int      `toml:"split_cells" comment:"Minimum number of trace cells that a proof must have to be split."`
	SplitMbit  int      `toml:"split_network_mbit" comment:"Bandwidth between two workers until it has been measured, and from the leader to a worker, in megabits per second. A proof is not split if the transfer would take more time than splitting saves."`
	GPURepeat  int      `toml:"gpu_repeat_every" comment:"One in this many GPU proofs is repeated by a second worker, and the results are compared. 0 disables the check."`

	WaitForWorker Duration `toml:"wait_for_worker" comment:"How long a job may wait while no worker can prove it, such as 15m. This lets a fleet scale from zero. With 0s, jobs are refused while there is no worker, except in the first 15 seconds under a new leader."`
	PoolTimeout   Duration `toml:"pool_worker_timeout" comment:"How long a pool worker may be unreachable before the leader removes it from the cluster."`
}

// Store configures the store's disk and memory use.
type Store struct {
	Quota         Bytes    `toml:"quota" comment:"Maximum total size of the stored artifacts, which also bounds the default storage limit of a tenant. 0 means that only the disk limits it."`
	MinFree       Bytes    `toml:"min_free" comment:"New jobs are refused when the free disk space is below this size."`
	MinFreeShare  float64  `toml:"min_free_share" comment:"New jobs are refused when the free fraction of the disk is below this value, from 0 to 0.9."`
	Ballast       Bytes    `toml:"ballast" comment:"Size of a reserve file. The node deletes it when the disk is full, so that it can finish writes and compact the store."`
	Cache         Bytes    `toml:"cache" comment:"Size of the store's block cache in memory."`
	KeyCache      Bytes    `toml:"key_cache" comment:"Size of the cache of expanded proving keys in each device process."`
	KeepWitnesses Duration `toml:"keep_witnesses" comment:"How long a new cluster keeps a witness after its job has ended. Later, use 'rpp-node cluster settings set'. Until then, a voter applies a shorter time in its own file to its own disk."`
	KeepProofs    Duration `toml:"keep_proofs" comment:"How long a new cluster keeps a released proof, at most 366d. Later, use 'rpp-node cluster settings set'."`
	KeepAudit     Duration `toml:"keep_audit" comment:"How long this node keeps the records of its audit log, such as 400d. 0s keeps every record."`
}

// Health holds the thresholds above which the node reports itself as degraded.
type Health struct {
	ProverErrors    float64  `toml:"prover_error_budget" comment:"Fraction of proofs that may fail."`
	VerifierErrors  float64  `toml:"verifier_error_budget" comment:"Fraction of verifications that may fail."`
	VerifierLatency Duration `toml:"verifier_latency_budget" comment:"Limit on the 95th percentile of the verification time."`
}

// Log configures tracing and the structured log on standard error.
type Log struct {
	Level  string `toml:"level" comment:"Log level: error, warn, info or debug."`
	Format string `toml:"format" comment:"Log format: text or json."`
	Traces string `toml:"otlp_endpoint" comment:"URL of an OpenTelemetry collector, such as http://127.0.0.1:4318. It receives a trace of every job through OTLP over HTTP. Empty disables tracing."`
}

// Advanced holds timeouts and intervals.
type Advanced struct {
	Election  Duration `toml:"raft_election_timeout" comment:"Raft's election and heartbeat timeout. It determines how quickly a failed leader is replaced."`
	Lease     Duration `toml:"lease" comment:"How long the leader waits for a silent worker before it queues that worker's jobs again."`
	Heartbeat Duration `toml:"heartbeat" comment:"Interval between a worker's heartbeats."`
}

// Default is the configuration of an empty file.
func Default() Config {
	s := scheduler.DefaultConfig()
	return Config{
		Node:    Node{Data: "rpp-node"},
		Listen:  Listen{API: "127.0.0.1:7400", Gossip: "127.0.0.1:7401", HTTP: "127.0.0.1:7402"},
		Cluster: Cluster{SecurityFloor: 100},
		Devices: Devices{Count: -1, GPUs: []string{}, TimeLimit: Duration(10 * time.Minute)},
		Limits: Limits{
			QueueJobs: s.JobsMax, TenantJobs: s.TenantJobsMax, QueueWait: Duration(s.WaitMax), Bodies: 256 << 20, KeyGrace: Duration(time.Hour),
			GPURepeat: s.RepeatEvery, SplitMax: s.SplitMax, SplitCells: int(s.SplitCells), SplitMbit: int(8 * s.SplitBandwidth / 1e6),
			PoolTimeout: Duration(2 * time.Minute),
		},
		Store: Store{
			MinFree: 1 << 30, MinFreeShare: 0.1, Ballast: 64 << 20, Cache: 64 << 20, KeyCache: 1 << 30,
			KeepWitnesses: Duration(time.Hour), KeepProofs: Duration(30 * 24 * time.Hour),
		},
		Health:   Health{ProverErrors: 0.05, VerifierErrors: 0.02, VerifierLatency: Duration(8 * time.Second)},
		Log:      Log{Level: "info", Format: "text"},
		Advanced: Advanced{Election: Duration(300 * time.Millisecond), Lease: Duration(s.Lease), Heartbeat: Duration(time.Second)},
	}
}
