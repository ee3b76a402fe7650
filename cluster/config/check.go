package config

import (
	"fmt"
	"net"
	"net/netip"
	"net/url"
	"regexp"
	"strings"
	"sync"
	"time"

	"rpp-node/cluster/network/hosts"
)

// Name is the form of a node's name.
var Name = sync.OnceValue(func() *regexp.Regexp {
	return regexp.MustCompile(`^[a-z0-9]([a-z0-9-]{0,30}[a-z0-9])?$`)
})

// Check refuses settings that cannot work.
func (c *Config) Check() error {
	for _, check := range []func() error{c.checkNode, c.checkListen, c.checkCluster, c.checkDevices, c.checkLimits, c.checkStore, c.checkHealth, c.checkLog, c.checkAdvanced} {
		if err := check(); err != nil {
			return err
		}
	}
	return nil
}

func wrong(key, format string, args ...any) error {
	return &Error{Key: key, Why: fmt.Sprintf(format, args...)}
}

func (c *Config) checkNode() error {
	switch {
	case c.Node.Name != "" && !Name().MatchString(c.Node.Name):
		return wrong("node.name", "%q is invalid: use at most 32 lower-case letters, digits and dashes", c.Node.Name)
	case c.Node.Data == "":
		return wrong("node.data", "must not be empty: name a directory")
	}
	return nil
}

// checkListen also takes off what people leave around an address, such as spaces.
func (c *Config) checkListen() error {
	l := &c.Listen
	for _, a := range []struct {
		key           string
		value         *string
		empty, anyone bool
	}{
		{"listen.api", &l.API, false, true},
		{"listen.gossip", &l.Gossip, false, true},
		{"listen.http", &l.HTTP, true, true},
		{"listen.advertise_api", &l.AdvertiseAPI, true, false},
		{"listen.advertise_gossip", &l.AdvertiseGossip, true, false},
	} {
		if *a.value == "" && a.empty {
			continue
		}
		clean, err := hosts.Address(*a.value, a.anyone)
		switch {
		case err != nil:
			return wrong(a.key, "%v", err)
		case !a.anyone && hosts.Unspecified(hostOf(clean)):
			return wrong(a.key, "%q does not name a host that other nodes can connect to", clean)
		}
		*a.value = clean
	}
	if hosts.Unspecified(hostOf(c.Listen.API)) && c.Listen.AdvertiseAPI == "" {
		return wrong("listen.advertise_api", "required because listen.api does not name a host: set the host:port that other nodes connect to")
	}
	if hosts.Unspecified(hostOf(c.Listen.Gossip)) && c.Listen.AdvertiseGossip == "" {
		return wrong("listen.advertise_gossip", "required because listen.gossip does not name a host: set the host:port that other nodes connect to")
	}
	if h := hostOf(c.Listen.HTTP); c.Listen.HTTP != "" && h != "localhost" {
		if ip, err := netip.ParseAddr(h); err != nil || !ip.IsLoopback() {
			return wrong("listen.http", "%q is not a loopback address: plain HTTP has no authentication; use the same paths on listen.api", c.Listen.HTTP)
		}
	}
	return nil
}

func hostOf(address string) string {
	host, _, _ := net.SplitHostPort(address)
	return host
}

func (c *Config) checkCluster() error {
	if f := c.Cluster.SecurityFloor; !(f >= 0 && f <= 123) {
		return wrong("cluster.security_floor", "%v: must be 0 to 123 proven bits; no built-in key reaches more", f)
	}
	for _, cidr := range c.Cluster.GossipCIDRs {
		if _, err := netip.ParsePrefix(cidr); err != nil {
			return wrong("cluster.gossip_cidrs", "%q: must be a network such as 10.0.0.0/8", cidr)
		}
	}
	return nil
}

func (c *Config) checkDevices() error {
	d := c.Devices
	switch {
	case d.Count < -1 || d.Count > 64:
		return wrong("devices.count", "%d: want -1 to 64", d.Count)
	case d.GPUSlots < 0 || d.GPUSlots > MaxGPUSlots:
		return wrong("devices.gpu_slots", "%d: want 0 to %d", d.GPUSlots, MaxGPUSlots)
	case d.Threads < 0 || d.Threads > 1024:
		return wrong("devices.threads", "%d: want 0 to 1024", d.Threads)
	case d.Memory != 0 && d.Memory < 64<<20:
		return wrong("devices.memory", "%s: a device needs at least 64MiB", d.Memory)
	case d.TimeLimit < Duration(time.Second) || d.TimeLimit > Duration(24*time.Hour):
		return wrong("devices.time_limit", "%s: want 1s to 24h", d.TimeLimit)
	case d.UsualCircuitTime() < time.Second || d.UsualCircuitTime() > 365*24*time.Hour:
		return wrong("devices.circuit_time_limit", "%s: want 0s, or 1s to 8760h", d.CircuitTimeLimit)
	}
	return nil
}

func (c *Config) checkLimits() error {
	l := c.Limits
	switch {
	case l.QueueJobs < 1 || l.QueueJobs > 100_000:
		return wrong("limits.queue_jobs", "%d: want 1 to 100000", l.QueueJobs)
	case l.TenantJobs < 1 || l.TenantJobs > l.QueueJobs:
		return wrong("limits.tenant_jobs", "%d: must be between 1 and limits.queue_jobs (%d)", l.TenantJobs, l.QueueJobs)
	case l.GPURepeat < 0 || l.GPURepeat > 1_000_000:
		return wrong("limits.gpu_repeat_every", "%d: want 0 to 1000000", l.GPURepeat)
	case l.SplitMax < 1 || l.SplitMax > 16:
		return wrong("limits.split_max", "%d: want 1 to 16", l.SplitMax)
	case l.SplitCells < 0:
		return wrong("limits.split_cells", "%d: must not be negative", l.SplitCells)
	case l.SplitMbit < 1 || l.SplitMbit > 10_000_000:
		return wrong("limits.split_network_mbit", "%d: want 1 to 10000000", l.SplitMbit)
	case l.QueueWait < Duration(time.Second) || l.QueueWait > Duration(time.Hour):
		return wrong("limits.queue_wait", "%s: want 1s to 1h", l.QueueWait)
	case l.PoolTimeout < Duration(10*time.Second) || l.PoolTimeout > Duration(7*24*time.Hour):
		return wrong("limits.pool_worker_timeout", "%s: want 10s to 168h", l.PoolTimeout)
	case l.WaitForWorker != 0 && (l.WaitForWorker < Duration(time.Second) || l.WaitForWorker > Duration(7*24*time.Hour)):
		return wrong("limits.wait_for_worker", "%s: want 0s, or 1s to 168h", l.WaitForWorker)
	case l.Bodies < 80<<20:
		return wrong("limits.request_bytes", "%s: must be at least 80MiB, so that the largest request fits", l.Bodies)
	case l.KeyGrace < 0 || l.KeyGrace > Duration(7*24*time.Hour):
		return wrong("limits.key_grace", "%s: want 0s to 168h", l.KeyGrace)
	}
	return nil
}

func (c *Config) checkStore() error {
	s := c.Store
	switch {
	case !(s.MinFreeShare >= 0 && s.MinFreeShare <= 0.9):
		return wrong("store.min_free_share", "%v: want 0 to 0.9", s.MinFreeShare)
	case s.Quota != 0 && s.Quota < 64<<20:
		return wrong("store.quota", "%s: must be 0 or at least 64MiB", s.Quota)
	case s.MinFree < 0:
		return wrong("store.min_free", "%s: must not be negative", s.MinFree)
	case s.Ballast < 0:
		return wrong("store.ballast", "%s: must not be negative", s.Ballast)
	case s.Cache < 1<<20:
		return wrong("store.cache", "%s: must be at least 1MiB", s.Cache)
	case s.KeyCache < 16<<20:
		return wrong("store.key_cache", "%s: must be at least 16MiB", s.KeyCache)
	case s.KeepWitnesses < 0:
		return wrong("store.keep_witnesses", "%s: must not be negative", s.KeepWitnesses)
	case s.KeepProofs < Duration(time.Minute):
		return wrong("store.keep_proofs", "%s: must be at least 1m, so that clients have time to fetch their proofs", s.KeepProofs)
	case s.KeepAudit != 0 && s.KeepAudit < Duration(24*time.Hour):
		return wrong("store.keep_audit", "%s: must be 0s or at least 24h", s.KeepAudit)
	}
	return nil
}

func (c *Config) checkHealth() error {
	h := c.Health
	switch {
	case !(h.ProverErrors >= 0 && h.ProverErrors <= 1):
		return wrong("health.prover_error_budget", "%v: must be a fraction from 0 to 1", h.ProverErrors)
	case !(h.VerifierErrors >= 0 && h.VerifierErrors <= 1):
		return wrong("health.verifier_error_budget", "%v: must be a fraction from 0 to 1", h.VerifierErrors)
	case h.VerifierLatency <= 0:
		return wrong("health.verifier_latency_budget", "%s: must be more than 0s", h.VerifierLatency)
	}
	return nil
}

func (c *Config) checkLog() error {
	switch c.Log.Level {
	case "error", "warn", "info", "debug":
	default:
		return wrong("log.level", "%q: must be error, warn, info or debug", c.Log.Level)
	}
	if c.Log.Format != "text" && c.Log.Format != "json" {
		return wrong("log.format", "%q: must be text or json", c.Log.Format)
	}
	c.Log.Traces = strings.TrimSpace(c.Log.Traces)
	if c.Log.Traces == "" {
		return nil
	}
	if u, err := url.Parse(c.Log.Traces); err != nil || u.Scheme != "http" && u.Scheme != "https" || u.Hostname() == "" || u.RawQuery != "" || u.Fragment != "" {
		return wrong("log.otlp_endpoint", "%q: must be a URL such as http://127.0.0.1:4318", c.Log.Traces)
	}
	return nil
}

func (c *Config) checkAdvanced() error {
	a := c.Advanced
	switch {
	case a.Election < Duration(50*time.Millisecond) || a.Election > Duration(10*time.Second):
		return wrong("advanced.raft_election_timeout", "%s: must be between 50ms and 10s", a.Election)
	case a.Heartbeat < Duration(50*time.Millisecond):
		return wrong("advanced.heartbeat", "%s: must be at least 50ms", a.Heartbeat)
	case a.Lease < 3*a.Heartbeat:
		return wrong("advanced.lease", "%s: must be at least three times advanced.heartbeat (%s), so that a lease survives one lost heartbeat", a.Lease, a.Heartbeat)
	}
	return nil
}
