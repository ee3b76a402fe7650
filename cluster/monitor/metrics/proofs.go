package metrics

import (
	"time"

	"github.com/prometheus/client_golang/prometheus"
)

// proofs is what the prover and the verifier did.
type proofs struct {
	latency, verification            *prometheus.HistogramVec
	failures, verificationFailures   *prometheus.CounterVec
	bytes                            *prometheus.HistogramVec
	tamperRejected                   *prometheus.CounterVec
	tamperUnexpected                 prometheus.Counter
	cacheHits, cacheMisses, cacheOut *prometheus.CounterVec
	lastSuccess, lastError           prometheus.Gauge
	crashes                          *prometheus.CounterVec
	gpu, gpuAside                    *prometheus.GaugeVec
	gpuTasks, gpuFallbacks           *prometheus.CounterVec
	cpu                              *prometheus.CounterVec
	load                             prometheus.Gauge
}

// A Cache is a value of the label "cache".
type Cache string

// The caches whose lookups are counted.
const (
	DeviceKeys Cache = "circuit-keys" // the proving keys in the memory of devices
	NodeKeys   Cache = "node-keys"    // a node's own copies of the keys of built-in circuits
)

func (m *Metrics) newProofs() proofs {
	p := proofs{
		latency: m.histograms("rpp_runtime_proof_generation_latency_ms",
			"Proving time in milliseconds. The node that makes or coordinates a proof counts it.", provingMillis, "backend", "proof"),
		verification: m.histograms("rpp_runtime_proof_verification_latency_ms",
			"Verification time in milliseconds, for valid and invalid proofs.", verificationMillis, "backend", "proof"),
		failures: m.counters("rpp_runtime_proof_generation_failures_total",
			"Number of failed attempts to generate a proof, by reason. Only the node of the device counts an attempt.", "backend", "proof", "reason"),
		verificationFailures: m.counters("rpp_runtime_proof_verification_failures_total",
			"Number of proofs that the verifier rejected, by error code.", "backend", "proof", "reason"),
		bytes: m.histograms("rpp_runtime_proof_generation_proof_bytes",
			"Proof size in bytes.", proofBytes, "backend", "proof"),
		tamperRejected: m.counters("rpp_runtime_proof_generation_tamper_rejected_total",
			"Number of inputs that were rejected as tampered, by kind of input. Malformed witness files and mistakes in a user's traces are not counted.", "tamper"),
		tamperUnexpected: m.counter("rpp_runtime_proof_generation_tamper_unexpected_total",
			"Number of released proofs that this node has found invalid. Any value above 0 is an incident."),
		cacheHits: m.counters("rpp_runtime_proof_cache_hits_total",
			"Number of key lookups that found the key in the cache.", "cache", "proof"),
		cacheMisses: m.counters("rpp_runtime_proof_cache_misses_total",
			"Number of key lookups that had to load, fetch or derive the key.", "cache", "proof"),
		cacheOut: m.counters("rpp_runtime_proof_cache_evictions_total",
			"Number of keys that were evicted to free memory.", "cache", "proof"),
		lastSuccess: m.gauge("rpp_runtime_proof_generation_last_success_ms",
			"Time of the last successful proof, in Unix milliseconds, or 0 if there was none."),
		lastError: m.gauge("rpp_runtime_proof_generation_last_error_ms",
			"Time of the last failed proof, in Unix milliseconds, or 0 if there was none. Invalid witnesses are not counted."),
		crashes: m.counters("rpp_cluster_device_crashes_total",
			"Number of device processes that ended without a result.", "reason"),
		gpu: m.gauges("rpp_cluster_gpu_utilisation_ratio",
			"Fraction of time that a GPU was computing. Absent if no GPU is used.", "gpu"),
		gpuAside: m.gauges("rpp_cluster_gpu_set_aside",
			"1 while a GPU is out of service after a failure, otherwise 0.", "gpu"),
		gpuTasks: m.counters("rpp_cluster_gpu_tasks_total",
			"Number of shard steps that a GPU has computed.", "gpu"),
		gpuFallbacks: m.counters("rpp_cluster_gpu_fallbacks_total",
			"Number of proofs that the CPU finished because a GPU failed.", "gpu"),
		cpu: m.counters("rpp_cluster_cpu_seconds_total",
			"CPU time used, by role. On Linux, the role device includes the running proofs.", "role"),
		load: m.gauge("rpp_cluster_machine_load_ratio",
			"Load average of the node's machine over one minute, divided by its cores."),
	}
	for _, f := range families {
		for _, c := range []*prometheus.CounterVec{p.cacheHits, p.cacheMisses, p.cacheOut} {
			c.WithLabelValues(string(DeviceKeys), f)
		}
		for _, reason := range failures {
			p.failures.WithLabelValues(backend, f, reason)
		}
		p.latency.WithLabelValues(backend, f)
		p.verification.WithLabelValues(backend, f)
		p.verificationFailures.WithLabelValues(backend, f, other)
		p.bytes.WithLabelValues(backend, f)
	}
	zero(p.tamperRejected, tampers)
	zero(p.crashes, crashes)
	zero(p.cpu, cpuRoles)
	return p
}

// zero exports every value of a counter's only label before it happens.
func zero(c *prometheus.CounterVec, values set) {
	for _, v := range values {
		c.WithLabelValues(v)
	}
}

// Proved counts a proof: its family, how long it took, its size.
func (m *Metrics) Proved(at time.Time, family string, took time.Duration, bytes int) {
	f := families.of(family)
	m.proofs.latency.WithLabelValues(backend, f).Observe(millis(took))
	m.proofs.bytes.WithLabelValues(backend, f).Observe(float64(bytes))
	m.proofs.lastSuccess.Set(float64(at.UnixMilli()))
}

// ProofFailed counts a proof that was not made.
func (m *Metrics) ProofFailed(at time.Time, family, reason string) {
	r := failures.of(reason)
	m.proofs.failures.WithLabelValues(backend, families.of(family), r).Inc()
	if isProversFault(family, r) {
		m.proofs.lastError.Set(float64(at.UnixMilli()))
	}
}

// Verified counts a verification; code is the verifier's, empty if it accepted.
func (m *Metrics) Verified(_ time.Time, family string, took time.Duration, code string) {
	f := families.of(family)
	m.proofs.verification.WithLabelValues(backend, f).Observe(millis(took))
	if code != "" {
		m.proofs.verificationFailures.WithLabelValues(backend, f, m.rejections.of(code)).Inc()
	}
}

// TamperRejected counts a tampered input that was caught.
func (m *Metrics) TamperRejected(kind string) {
	m.proofs.tamperRejected.WithLabelValues(tampers.of(kind)).Inc()
}

// TamperAccepted counts one that was not.
func (m *Metrics) TamperAccepted() { m.proofs.tamperUnexpected.Inc() }

// CacheHit counts a key that was in a cache.
func (m *Metrics) CacheHit(c Cache, family string) {
	m.proofs.cacheHits.WithLabelValues(string(c), families.of(family)).Inc()
}

// CacheMiss counts a key that was not in a cache.
func (m *Metrics) CacheMiss(c Cache, family string) {
	m.proofs.cacheMisses.WithLabelValues(string(c), families.of(family)).Inc()
}

// CacheEvicted counts a key dropped from memory.
func (m *Metrics) CacheEvicted(c Cache, family string) {
	m.proofs.cacheOut.WithLabelValues(string(c), families.of(family)).Inc()
}

// DeviceKeyLookups takes the totals of the lookups in DeviceKeys since the node started.
func (m *Metrics) DeviceKeyLookups(family string, hits, misses uint64) {
	f := families.of(family)
	m.proofs.cacheHits.WithLabelValues(string(DeviceKeys), f).Add(m.totals.grown("key hits", family, float64(hits)))
	m.proofs.cacheMisses.WithLabelValues(string(DeviceKeys), f).Add(m.totals.grown("key misses", family, float64(misses)))
}

// DeviceCrashed counts a device process that ended without an answer.
func (m *Metrics) DeviceCrashed(reason string) {
	m.proofs.crashes.WithLabelValues(crashes.of(reason)).Inc()
}

// SetGPU says how busy a GPU is, by its index. Nobody calls it when GPUs are off.
func (m *Metrics) SetGPU(index string, ratio float64) {
	m.proofs.gpu.WithLabelValues(gpus.of(index)).Set(ratio)
}

// SetGPUAside says whether a GPU is out of service after a failure.
func (m *Metrics) SetGPUAside(index string, aside bool) {
	g := m.proofs.gpuAside.WithLabelValues(gpus.of(index))
	if aside {
		g.Set(1)
	} else {
		g.Set(0)
	}
}

// GPUWork says what a GPU has done while the node has run.
func (m *Metrics) GPUWork(index string, tasks, fallbacks uint64) {
	g := gpus.of(index)
	m.proofs.gpuTasks.WithLabelValues(g).Add(m.totals.grown("gpu-tasks", g, float64(tasks)))
	m.proofs.gpuFallbacks.WithLabelValues(g).Add(m.totals.grown("gpu-fallbacks", g, float64(fallbacks)))
}

// CPUTime says how much CPU time a role has taken since the node started: voter, worker
// or device.
func (m *Metrics) CPUTime(role string, total time.Duration) {
	r := cpuRoles.of(role)
	m.proofs.cpu.WithLabelValues(r).Add(m.totals.grown("cpu", r, total.Seconds()))
}

// SetMachineLoad sets the machine's load average for each core.
func (m *Metrics) SetMachineLoad(perCore float64) { m.proofs.load.Set(perCore) }

func millis(d time.Duration) float64 { return float64(d) / float64(time.Millisecond) }
