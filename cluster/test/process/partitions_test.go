//go:build linux

package process

import (
	"context"
	"crypto/tls"
	"crypto/x509"
	"encoding/json"
	"fmt"
	"net/http"
	"os"
	"path/filepath"
	"time"

	"rpp-node/cluster/api"
	rppv1 "rpp-node/cluster/api/proto/rpp/v1"
	"rpp-node/cluster/config/datadir"
	"rpp-node/cluster/fault"
	"rpp-node/cluster/monitor/health"
	"rpp-node/cluster/test/process/netlab"
)

// others names all nodes but one; the client's machine reaches everybody throughout.
func (r *rig) others(p *process) []string {
	var list []string
	for _, q := range r.nodes {
		if q != p {
			list = append(list, q.name)
		}
	}
	return list
}

// isolate cuts a node off from the other nodes, both ways.
func (r *rig) isolate(p *process) {
	r.tally.count(&r.tally.partitions)
	r.lab.Cut(p.name, r.others(p)...)
	for _, q := range r.others(p) {
		r.lab.Cut(q, p.name)
	}
}

// acceptsNothing submits a new job to one voter, which must not accept it.
func (r *rig) acceptsNothing(p *process) {
	ctx, cancel := context.WithTimeout(r.t.Context(), 2*time.Second)
	defer cancel()
	body := witness(r.load.size, r.random.Uint64())
	_, err := r.accessAt(tenants[0], p).Jobs.Submit(ctx, &rppv1.SubmitRequest{Family: family, Witness: body})
	switch e := fault.Of(api.FromError(err)); {
	case err == nil:
		r.tally.count(&r.tally.wrong)
		r.t.Errorf("%s is cut off from the majority and has accepted a job", p.name)
	case e.Kind != fault.Unavailable && ctx.Err() == nil:
		r.t.Errorf("%s is cut off from the majority and says: %v", p.name, e)
	}
}

// partitionLeader cuts whoever leads off: both ways, one way, again and again, and from
// one voter only.
func partitionLeader(r *rig) {
	r.start(6)
	cuts := []struct {
		name string
		cut  func(l *process)
		gone bool // the leader is out of the majority
	}{
		{"cut off", r.isolate, true},
		{"not heard", func(l *process) { r.tally.count(&r.tally.partitions); r.lab.Cut(l.name, r.others(l)...) }, false},
		{"deaf", func(l *process) {
			r.tally.count(&r.tally.partitions)
			for _, q := range r.others(l) {
				r.lab.Cut(q, l.name)
			}
		}, false},
		{"flapping", func(l *process) {
			for range 5 {
				r.isolate(l)
				time.Sleep(r.between(100*time.Millisecond, 700*time.Millisecond))
				r.lab.Heal()
				time.Sleep(r.between(50*time.Millisecond, 400*time.Millisecond))
			}
			r.isolate(l)
		}, true},
		{"cut off from one voter", func(l *process) {
			r.tally.count(&r.tally.partitions)
			f := r.follower()
			r.lab.Cut(l.name, f.name)
			r.lab.Cut(f.name, l.name)
		}, false},
	}
	for i := range r.rounds(8) {
		c := cuts[i%len(cuts)]
		l := r.leader()
		c.cut(l)
		took := r.recovered("%s %s", l.name, c.name)
		if c.gone {
			time.Sleep(time.Second - min(took, time.Second)) // its lease as a leader is over
			r.acceptsNothing(l)
		}
		time.Sleep(r.between(0, 500*time.Millisecond))
		r.lab.Heal()
		r.recovered("healed")
	}
}

// partitionMinority cuts voters off that do not lead, and then all of them from each other.
func partitionMinority(r *rig) {
	r.start(6)
	for range 3 {
		f := r.follower()
		r.isolate(f)
		time.Sleep(r.between(time.Second, 3*time.Second))
		r.acceptsNothing(f)
		r.recovered("%s cut off", f.name)
		r.lab.Heal()
		time.Sleep(time.Second)
	}
	for range 2 {
		for _, v := range r.voters() {
			r.isolate(v)
		}
		time.Sleep(2 * time.Second)
		for _, v := range r.voters() {
			r.acceptsNothing(v)
		}
		r.lab.Heal()
		r.recovered("voters cut off from each other, and healed")
	}
}

// statusWithJobs asks a node as an operator, because its status port names no jobs. It connects from the node's own
// host, which no partition prevents.
func (r *rig) statusWithJobs(p *process) (s health.NodeStatus, err error) {
	dir := datadir.Dir(r.people["operator"]).Identity()
	certificate, err := tls.LoadX509KeyPair(filepath.Join(dir, "node.crt"), filepath.Join(dir, "node.key"))
	if err != nil {
		return s, err
	}
	roots := x509.NewCertPool()
	pem, err := os.ReadFile(filepath.Join(dir, "ca.crt"))
	if err != nil {
		return s, err
	}
	roots.AppendCertsFromPEM(pem)
	client := newPages(p.host)
	client.Transport.(*http.Transport).ForceAttemptHTTP2 = true
	client.Transport.(*http.Transport).TLSClientConfig = &tls.Config{Certificates: []tls.Certificate{certificate}, RootCAs: roots, ServerName: "lab.rpp.internal"}
	resp, err := client.Get("https://" + p.address() + "/status/node")
	if err != nil {
		return s, err
	}
	defer resp.Body.Close()
	if resp.StatusCode != http.StatusOK {
		return s, fmt.Errorf("/status/node: %s", resp.Status)
	}
	err = json.NewDecoder(resp.Body).Decode(&s)
	return s, err
}

// partitionWorker cuts workers off while they prove: they start nothing after their leases have expired.
func partitionWorker(r *rig) {
	r.startSize(8, 512)
	for range r.rounds(5) {
		p := r.busy()
		r.isolate(p)
		time.Sleep(lease + time.Second)
		last := map[string]string{} // what each device ran when the leases had expired
		if err := r.await("the end of the isolated worker's last proof", func() bool {
			s, err := r.statusWithJobs(p)
			if err != nil {
				r.t.Fatalf("%s: %v", p.name, err)
			}
			idle := true
			for _, d := range s.Node.Devices {
				if job, known := last[d.Name]; known && d.Running != "" && d.Running != job {
					r.tally.count(&r.tally.wrong)
					r.t.Errorf("%s has started %s without a lease", p.name, d.Running)
				}
				last[d.Name], idle = d.Running, idle && d.Running == ""
			}
			return idle
		}); err != nil {
			r.t.Error(err)
		}
		r.lab.Heal()
		time.Sleep(time.Second)
	}
}

// badWeather has the network lose and delay.
func badWeather(r *rig) {
	r.start(6)
	for _, c := range []netlab.Conditions{
		{Delay: 5 * time.Millisecond, Jitter: 5 * time.Millisecond, Loss: 0.05},
		{Delay: 20 * time.Millisecond, Jitter: 20 * time.Millisecond, Loss: 0.02, Repeat: 0.05},
		{Loss: 0.15},
		{Delay: 2 * time.Millisecond, Loss: 0.30},
	} {
		r.lab.Weather(c)
		time.Sleep(5 * time.Second)
		r.lab.Weather(noWeather)
		r.recovered("%+v is over", c)
	}
}
