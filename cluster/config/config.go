package config

import "time"

// Config is a node's configuration.
type Config struct {
	Node     Node     `toml:"node" comment:"Who this node is and where it keeps what it knows."`
	Listen   Listen   `toml:"listen" comment:"Where it listens, and how others reach it."`
	Cluster  Cluster  `toml:"cluster" comment:"What all nodes of a cluster agree on. The first node's values count; the others get them on joining."`
	Devices  Devices  `toml:"devices" comment:"What proves on this node."`
	Limits   Limits   `toml:"limits" comment:"What the leader admits."`
	Store    Store    `toml:"store" comment:"Disk and memory of the store."`
	Health   Health   `toml:"health" comment:"When /health says degraded."`
	Log      Log      `toml:"log"`
	Advanced Advanced `toml:"advanced" comment:"Timings. The defaults suit a local network."`
}

// Node is who the node is.
type Node struct {
	Name string `toml:"name" comment:"Unique in the cluster: lower-case letters, digits and dashes, at most 32. Empty: the host's name."`
	Data string `toml:"data" comment:"Data directory; made if it is not there."`
}

// Listen is where the node listens.
type Listen struct {
	API             string `toml:"api" comment:"host:port of the TLS port: API, workers, Raft."`
	AdvertiseAPI    string `toml:"advertise_api" comment:"host:port that others dial; empty: the address listened on, which must then name a host."`
	Gossip          string `toml:"gossip" comment:"host:port of gossip, UDP and TCP."`
	AdvertiseGossip string `toml:"advertise_gossip" comment:"host:port that others dial; empty: the address listened on."`
	HTTP            string `toml:"http" comment:"host:port of plain HTTP for status, health and metrics; loopback only. Empty: none. The same paths are on the TLS port for certificates that may read them."`
}

// Cluster is what all nodes agree on.
type Cluster struct {
	ChainID       uint64   `toml:"chain_id" comment:"Chain that proofs are bound to; 0 is for development."`
	SecurityFloor float64  `toml:"security_floor" comment:"Proven bits below which a job is refused; 0 admits development profiles."`
	GossipCIDRs   []string `toml:"gossip_cidrs" comment:"Networks that gossip is taken from; empty: all."`
}

// Devices is what proves on the node.
type Devices struct {
	Count     int      `toml:"count" comment:"Device processes; -1: one on a worker, none on a voter."`
	Threads   int      `toml:"threads" comment:"Worker threads of each device; 0: all cores, divided by count."`
	Memory    Bytes    `toml:"memory" comment:"Most memory of one device, such as 4GiB; 0: three quarters of the machine's, divided by count."`
	TimeLimit Duration `toml:"time_limit" comment:"Longest time of one proof, such as 10m. The shorter of the worker's and the leader's value applies."`
	UseGPU    bool     `toml:"use_gpu_acceleration" comment:"Prove on GPUs, each a device of its own; count = -1 then adds none. PLONKY3_GPU_DISABLE=1 overrides it."`
	GPUs      []string `toml:"gpus" comment:"Which, such as cuda:0 or opencl:1; empty: all cards that 'rpp-node gpu list' shows."`
}

// Limits is what the leader admits.
type Limits struct {
	QueueJobs  int      `toml:"queue_jobs" comment:"Jobs waiting or running in the whole cluster."`
	TenantJobs int      `toml:"tenant_jobs" comment:"The same for one tenant."`
	QueueWait  Duration `toml:"queue_wait" comment:"Predicted wait above which a job is told to come back later, such as 30s."`
	Bodies     Bytes    `toml:"request_bytes" comment:"Bytes of requests that may be in memory at once."`
	KeyGrace   Duration `toml:"key_grace" comment:"How long after 'keys rotate' jobs and leases of the former epoch still count, such as 1h; 0s: not at all."`
	SplitMax   int      `toml:"split_max" comment:"Idle devices that may share one proof, 1 to 4; 1: none is split."`
	SplitCells int      `toml:"split_cells" comment:"Cells of the smallest proof that is split."`
	SplitMbit  int      `toml:"split_network_mbit" comment:"Megabits a second between two workers: no proof is split whose gain the network would eat."`
	GPURepeat  int      `toml:"gpu_repeat_every" comment:"Of so many proofs of GPUs one is made by a second worker too, and compared; 0: none."`

	WaitForWorker Duration `toml:"wait_for_worker" comment:"How long a job may wait while no worker can take it, such as 15m, so that a fleet can scale from zero; 0s: jobs are refused while there is no worker."`
	PoolTimeout   Duration `toml:"pool_worker_timeout" comment:"How long a pool worker may be unreachable before the leader removes it from the cluster."`
}

// Store is about disk and memory of the store.
type Store struct {
	Quota         Bytes    `toml:"quota" comment:"Most bytes of artifacts; 0: what the disk has."`
	MinFree       Bytes    `toml:"min_free" comment:"Free disk space below which no job is admitted."`
	MinFreeShare  float64  `toml:"min_free_share" comment:"The same as a share of the disk, 0 to 0.9."`
	Ballast       Bytes    `toml:"ballast" comment:"A file that is given up when the disk is full, so that the node can finish and compact."`
	Cache         Bytes    `toml:"cache" comment:"Memory of the store's block cache."`
	KeyCache      Bytes    `toml:"key_cache" comment:"Memory for expanded keys in each device process."`
	KeepWitnesses Duration `toml:"keep_witnesses" comment:"How long a witness stays after its job has ended."`
	KeepProofs    Duration `toml:"keep_proofs" comment:"How long a released proof stays."`
}

// Health is when the node calls itself degraded.
type Health struct {
	ProverErrors    float64  `toml:"prover_error_budget" comment:"Share of proofs that may fail."`
	VerifierErrors  float64  `toml:"verifier_error_budget" comment:"Share of verifications that may fail."`
	VerifierLatency Duration `toml:"verifier_latency_budget"`
}

// Log is about the structured log on standard error, and traces.
type Log struct {
	Level  string `toml:"level" comment:"error, warn, info or debug."`
	Format string `toml:"format" comment:"text or json."`
	Traces string `toml:"otlp_endpoint" comment:"URL of an OpenTelemetry collector that gets a trace of every job by OTLP over HTTP, such as http://127.0.0.1:4318. Empty: none."`
}

// Advanced are timings.
type Advanced struct {
	Election  Duration `toml:"raft_election_timeout" comment:"Also Raft's heartbeat timeout: how soon a dead leader is replaced."`
	Lease     Duration `toml:"lease" comment:"How long a device may compute without hearing from the leader."`
	Heartbeat Duration `toml:"heartbeat" comment:"How often a worker reports."`
}

// Default is the configuration of an empty file.
func Default() Config {
	return Config{
		Node:    Node{Data: "rpp-node"},
		Listen:  Listen{API: "127.0.0.1:7400", Gossip: "127.0.0.1:7401", HTTP: "127.0.0.1:7402"},
		Cluster: Cluster{SecurityFloor: 100},
		Devices: Devices{Count: -1, GPUs: []string{}, TimeLimit: Duration(10 * time.Minute)},
		Limits: Limits{
			QueueJobs: 100_000, TenantJobs: 1_000, QueueWait: Duration(30 * time.Second), Bodies: 256 << 20, KeyGrace: Duration(time.Hour),
			GPURepeat: 1000, SplitMax: 4, SplitCells: 1 << 23, SplitMbit: 1000, PoolTimeout: Duration(2 * time.Minute),
		},
		Store: Store{
			MinFree: 1 << 30, MinFreeShare: 0.1, Ballast: 64 << 20, Cache: 64 << 20, KeyCache: 1 << 30,
			KeepWitnesses: Duration(time.Hour), KeepProofs: Duration(30 * 24 * time.Hour),
		},
		Health:   Health{ProverErrors: 0.05, VerifierErrors: 0.02, VerifierLatency: Duration(8 * time.Second)},
		Log:      Log{Level: "info", Format: "text"},
		Advanced: Advanced{Election: Duration(300 * time.Millisecond), Lease: Duration(10 * time.Second), Heartbeat: Duration(time.Second)},
	}
}
