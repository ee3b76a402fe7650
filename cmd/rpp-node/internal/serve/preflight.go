package serve

import (
	"context"
	"crypto/rand"
	"errors"
	"fmt"
	"net"
	"net/netip"
	"os"
	"path/filepath"
	"strings"
	"syscall"
	"time"

	rppv1 "rpp-node/cluster/api/proto/rpp/v1"
	"rpp-node/cluster/client/caller"
	"rpp-node/cluster/config"
	"rpp-node/cluster/config/datadir"
	"rpp-node/cluster/network/hosts"
	"rpp-node/cluster/network/identity"
	"rpp-node/cluster/network/transport"
	"rpp-node/cluster/process/rusage"
	"rpp-node/cluster/worker/child"
	"rpp-node/cmd/rpp-node/internal/cli"
	"rpp-node/cmd/rpp-node/internal/devices"
	"rpp-node/cmd/rpp-node/internal/exit"
	"rpp-node/cmd/rpp-node/internal/host"
	"rpp-node/cmd/rpp-node/internal/output"
	"rpp-node/cmd/rpp-node/internal/remote"
	"rpp-node/store/tempfile"
)

// PreflightCmd is 'rpp-node preflight', which checks that a node can start on this machine.
type PreflightCmd struct {
	nodeFlags
	JSON bool `help:"Print the results of the checks as JSON."`
}

func (c *PreflightCmd) Help() string {
	return "The command checks the configuration, ports, disk, memory, certificate and clock. Run it while the node " +
		"is stopped. The exit code is 2 if the configuration is invalid, and 3 if another check fails. Warnings do" +
		" not change the exit code.\n\nExamples:\n  rpp-node preflight --data a\n  rpp-node preflight --config " +
		"/etc/rpp-node.toml --json"
}

// Verdicts of a check.
const (
	checkOK   = "ok"
	checkWarn = "warning"
	checkFail = "failed"
)

// check is one thing that was looked at.
type check struct {
	Name    string `json:"check"`
	Verdict string `json:"verdict"`
	Detail  string `json:"detail"`
}

// Limits of the checks.
const (
	clockSkewMax     = 2 * time.Second // certificates are dated five minutes back
	certificateShort = 2 * time.Hour
	preflightTimeout = 5 * time.Second
	devicePeakBytes  = 64 << 20 // least that a device needs
)

func (c *PreflightCmd) Run(e *cli.Env) error {
	if c.Data == "" && c.Config == "" && remote.DefaultDataDir() == remote.InstalledDataDir {
		c.Data = remote.InstalledDataDir
	}
	k, err := c.load()
	if err != nil {
		return err
	}
	checks := []check{{"configuration", checkOK, k.Node.Name + " in " + k.Node.Data}}
	if lacks := c.lacks(k); lacks != "" {
		checks = append(checks, check{"files", checkWarn, lacks})
	}
	looks := []func(config.Config) []check{checkPorts, checkDisk, checkMemory, checkIdentity, checkAdvertised, checkReach}
	if err := host.CheckNotRunning(k.Node.Data); err != nil {
		checks = append(checks, check{"node", checkFail, err.Error()})
		looks = looks[1:] // it has the ports
	}
	for _, look := range looks {
		checks = append(checks, look(k)...)
	}
	for _, warning := range sizeWarnings(k.Store) {
		checks = append(checks, check{"size", checkWarn, warning})
	}
	checks = append(checks, c.checkSettings(k)...)
	if c.JSON {
		err = output.WriteJSON(e.Out, checks)
	} else {
		t := output.NewTable(e.Out)
		for _, x := range checks {
			t.Row(x.Name, x.Verdict, x.Detail)
		}
		err = t.Flush()
	}
	if err != nil {
		return err
	}
	var failed []string
	for _, x := range checks {
		if x.Verdict == checkFail {
			failed = append(failed, x.Name)
		}
	}
	if len(failed) > 0 {
		return exit.StartUpError(fmt.Errorf("not ready to start, because these checks failed: %s", strings.Join(failed, ", ")))
	}
	return nil
}

// checkPorts tries to listen where the node will.
func checkPorts(k config.Config) (out []check) {
	for _, l := range []struct{ key, network, address string }{
		{"listen.api", "tcp", k.Listen.API}, {"listen.gossip", "tcp", k.Listen.Gossip}, {"listen.gossip", "udp", k.Listen.Gossip}, {"listen.http", "tcp", k.Listen.HTTP},
	} {
		if l.address == "" {
			continue
		}
		x := check{l.key + " (" + l.network + ")", checkOK, l.address}
		if err := tryListen(l.network, l.address); err != nil {
			x.Verdict, x.Detail = checkFail, fmt.Sprintf("%v; stop the process that uses the port, or choose another port with %s", err, l.key)
		}
		out = append(out, x)
	}
	return out
}

// tryListen listens as the node does.
func tryListen(network, address string) error {
	if network == "tcp" {
		l, err := hosts.Listen(address)
		if err != nil {
			return err
		}
		return l.Close()
	}
	host, port, _ := net.SplitHostPort(address) // Check has seen it
	if host == "" {
		return tryPacket(address)
	}
	ips, err := hosts.Own(context.Background(), host)
	for _, ip := range ips {
		err = errors.Join(err, tryPacket(net.JoinHostPort(ip.String(), port)))
	}
	return err
}

func tryPacket(address string) error {
	p, err := net.ListenPacket("udp", address)
	if err != nil {
		return err
	}
	return p.Close()
}

// checkAdvertised looks up the names that others are to dial: gossip tells them the IP
// address.
func checkAdvertised(k config.Config) []check {
	at := advertised(k.Listen.Gossip, k.Listen.AdvertiseGossip)
	host, _, _ := net.SplitHostPort(at)
	x := check{"advertised address", checkOK, advertised(k.Listen.API, k.Listen.AdvertiseAPI)}
	ips, err := hosts.Resolve(context.Background(), host)
	if err != nil {
		x.Verdict, x.Detail = checkFail, fmt.Sprintf("%v; other nodes would not find this node: correct the host name in --advertise or listen.advertise_gossip", err)
		return []check{x}
	}
	for _, text := range k.Cluster.GossipCIDRs {
		if p, err := netip.ParsePrefix(text); err == nil && p.Contains(ips[0]) {
			return []check{x}
		}
	}
	if len(k.Cluster.GossipCIDRs) > 0 {
		x.Verdict, x.Detail = checkFail, fmt.Sprintf("%s resolves to %s, which is not in cluster.gossip_cidrs", host, ips[0])
	}
	return []check{x}
}

// checkDisk compares what is free with what the node leaves free.
func checkDisk(k config.Config) []check {
	x := check{"disk", checkOK, ""}
	dir := k.Node.Data
	for {
		if _, err := os.Stat(dir); err == nil || dir == filepath.Dir(dir) {
			break
		}
		dir = filepath.Dir(dir) // it will be made
	}
	var s syscall.Statfs_t
	if err := syscall.Statfs(dir, &s); err != nil {
		return []check{{"disk", checkFail, err.Error()}}
	}
	free, total := s.Bavail*uint64(s.Bsize), s.Blocks*uint64(s.Bsize)
	needed := max(uint64(k.Store.MinFree), uint64(float64(total)*k.Store.MinFreeShare)) + uint64(k.Store.Ballast)
	x.Detail = fmt.Sprintf("%s of %s are free at %s, and %s must stay free", output.Bytes(free), output.Bytes(total), dir, output.Bytes(needed))
	if free < needed {
		x.Verdict = checkFail
		x.Detail += "; free some disk space, or lower store.min_free and store.min_free_share"
	}
	if reason := datadir.InodeShortage(dir); reason != "" {
		x.Verdict = checkFail
		x.Detail += "; " + reason
	}
	if err := dirWritable(dir); err != nil {
		return []check{x, {"data directory", checkFail, err.Error()}}
	}
	return []check{x}
}

// dirWritable tries to make a file.
func dirWritable(dir string) error {
	f, err := tempfile.Unnamed(dir)
	if err != nil {
		return err
	}
	return f.Close()
}

// checkMemory compares what devices and caches may take with what the machine has.
func checkMemory(k config.Config) []check {
	m, err := datadir.ReadMembership(identity.OS, k.Node.Data)
	gpuCount := 0 // as far as the configuration tells
	if k.Devices.UseGPU {
		gpuCount = max(len(k.Devices.GPUs), 1)
	}
	s := devices.Shares(k.Devices, err == nil && m.Role == identity.Worker.String(), gpuCount)
	s.Count += gpuCount
	total := host.TotalMemory()
	wanted := int64(k.Store.Cache) + int64(s.Count)*s.Memory
	x := check{"memory", checkOK, fmt.Sprintf("%s of %s and a cache of %s; the machine has %s", output.Count(s.Count, "device"), output.Bytes(uint64(s.Memory)), k.Store.Cache, output.Bytes(uint64(total)))}
	fitted, err := child.FitMemory(s.Memory, s.Threads)
	switch {
	case wanted > total:
		x.Verdict = checkFail
		x.Detail += "; lower devices.memory or devices.count"
	case s.Count > 0 && s.Memory < devicePeakBytes:
		x.Verdict = checkFail
		x.Detail += fmt.Sprintf("; a device needs at least %s", output.Bytes(devicePeakBytes))
	case s.Count == 0:
	case err != nil:
		x.Verdict = checkFail
		x.Detail += "; " + err.Error()
	case fitted < s.Memory:
		x.Verdict = checkWarn
		x.Detail += fmt.Sprintf("; each device gets only %s, because %s", output.Bytes(uint64(fitted)), rusage.UnusualLimits())
	case !child.EnforcesMemory:
		x.Verdict = checkWarn
		x.Detail += "; " + devices.UnenforcedMemory
	}
	return []check{x}
}

// checkIdentity looks at the certificate, and at the clock: by the certificate, and by the
// other nodes if one answers.
func checkIdentity(k config.Config) []check {
	m, err := datadir.ReadMembership(identity.OS, k.Node.Data)
	if errors.Is(err, datadir.ErrNotMember) {
		x := check{"certificate", checkWarn, "no certificate yet: create a cluster with 'rpp-node init', or join a cluster"}
		if interrupted(k.Node.Data) {
			x.Detail = "no certificate yet: 'rpp-node init' or 'join' was interrupted; run it again"
		}
		return []check{x, {"clock", checkWarn, "no certificate or other node to compare the clock with"}}
	}
	if err != nil {
		return []check{{"certificate", checkFail, err.Error()}}
	}
	c, err := identity.OpenDir(identity.OS, filepath.Join(k.Node.Data, "identity")).Load(m.Cluster)
	if err != nil {
		return []check{{"certificate", checkFail, err.Error()}}
	}
	i, now := c.Identity(), time.Now()
	x := check{"certificate", checkOK, fmt.Sprintf("%s, valid until %s", i.URI(), i.NotAfter.Format(time.RFC3339))}
	switch left := i.NotAfter.Sub(now); {
	case c.Premature(now):
		x.Verdict = checkWarn
		x.Detail += fmt.Sprintf("; it is not valid before %s: if this machine's clock is correct, the issuer's clock was ahead, and the "+
			"node replaces the certificate automatically when it starts", c.ValidFrom().Format(time.RFC3339))
	case left <= 0:
		x.Verdict = checkWarn
		x.Detail += "; it has expired, and the node renews it automatically when it starts"
	case left < certificateShort:
		x.Verdict = checkWarn
		x.Detail += "; it expires soon, and the node renews it automatically while it runs"
	}
	return []check{x, checkClock(k, m, c, now)}
}

func checkClock(k config.Config, m *datadir.Membership, c *identity.Credential, now time.Time) check {
	if founded := c.Roots()[len(c.Roots())-1].NotBefore; now.Before(founded) {
		return check{"clock", checkFail, fmt.Sprintf("the current time %s is before the cluster's root certificate was created (%s); correct the clock, or "+
			"create the cluster again if it was created with a clock that was ahead",
			now.Format(time.RFC3339), founded.Format(time.RFC3339))}
	}
	if c.Premature(now) {
		return check{"clock", checkWarn, fmt.Sprintf("the clock shows %s, and cannot be compared with another node because the certificate is not valid yet; if"+
			" this time is correct, start the node", now.Format(time.RFC3339))}
	}
	to, err := caller.Open(caller.Options{Dir: k.Node.Data, Disk: identity.OS, Now: time.Now, Rand: rand.Reader, Dial: transport.TCP})
	if err != nil || len(m.Voters) == 0 {
		return check{"clock", checkWarn, "no other node to compare the clock with"}
	}
	defer to.Close()
	ctx, cancel := context.WithTimeout(context.Background(), preflightTimeout)
	defer cancel()
	asked := time.Now()
	s, err := remote.ClusterStatus(ctx, to)
	if err != nil {
		return check{"clock", checkWarn, "no other node answers: " + exit.Explain(err)}
	}
	got := time.Now()
	return compareClock(m.Name, asked.Add(got.Sub(asked)/2), s)
}

// compareClock compares the time of the named node with the time in a status.
func compareClock(name string, now time.Time, s *rppv1.StatusResponse) check {
	other := s.Node
	if len(s.Unknown) == 0 { // A follower passes on the leader's time.
		other = s.Leader
	}
	if other == name {
		return check{"clock", checkWarn, "not compared with another node, because the time in the answer is this node's own"}
	}
	skew := now.Sub(time.UnixMilli(s.NowMs)).Abs()
	x := check{"clock", checkOK, fmt.Sprintf("differs by %s from the clock of %s", skew.Round(time.Millisecond), other)}
	if skew > clockSkewMax {
		x.Verdict = checkFail
		x.Detail += fmt.Sprintf(", but the limit is %s: correct the clock", clockSkewMax)
	}
	return x
}
