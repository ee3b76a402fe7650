package main

import (
	"cmp"
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"time"
)

// A splitRun describes one proof. Its latency runs from the start of 'submit' to its exit, and is multiplied by the share of
// a core, so it is the latency of processes at full speed. The ratios divide by one device's CPU time for a later whole proof.
type splitRun struct {
	Name      string  `json:"name"` // the folder of the cluster's logs, and the number of the proof
	First     bool    `json:"first"`
	Share     float64 `json:"share"`
	Seconds   float64 `json:"seconds"`
	Ratio     float64 `json:"ratio"`
	OfFirst   float64 `json:"of_first,omitempty"` // of a first proof: its latency ÷ a first whole proof, which also makes the key
	OfAlone   float64 `json:"of_alone"`           // its latency ÷ the latency of such a proof on a cluster with one worker
	Predicted float64 `json:"predicted"`          // by the scheduler, for the last attempt; 1 if the proof began whole
	Workers   int     `json:"workers"`            // that took part
	Attempts  int     `json:"attempts"`
	// Dropped counts the helpers' leases that ended before their work did, and Restarted counts the new device processes.
	// Inherited counts the shards that a device took over from a member that the coordinator had given up.
	Inherited int `json:"inherited"`
	Dropped   int `json:"dropped"`
	Restarted int `json:"restarted"`
	// These CPU times are ratios too. They omit the devices that have ended.
	DevicesCPU float64 `json:"devices_cpu"`
	WorkersCPU float64 `json:"workers_cpu"`
	ClientCPU  float64 `json:"client_cpu"`
	VoterCPU   float64 `json:"voter_cpu"`
}

func (r splitRun) kind() string {
	if r.First {
		return onlyFirst
	}
	return onlyLater
}

// measured is the ratio that the manual publishes.
func (r splitRun) measured() float64 { return cmp.Or(r.OfFirst, r.Ratio) }

func (r splitRun) String() string {
	ratio := fmt.Sprintf("%.3f", r.Ratio)
	if r.First {
		ratio += fmt.Sprintf(" (%.3f of a first whole proof)", r.OfFirst)
	}
	return fmt.Sprintf("%s: %s proof, ratio %s, predicted %.3f, %.3f of one worker's latency, %.2f s at share %.3g, workers %d, attempts %d, dropped helpers %d, "+
		"inherited shards %d, restarted devices %d; CPU of devices %.2f, workers %.2f, client %.3f, voter %.3f",
		r.Name, r.kind(), ratio, r.Predicted, r.OfAlone, r.Seconds, r.Share, r.Workers, r.Attempts, r.Dropped,
		r.Inherited, r.Restarted, r.DevicesCPU, r.WorkersCPU, r.ClientCPU, r.VoterCPU)
}

func (c *splitCluster) submitCommand(stem string, flags ...string) *exec.Cmd {
	args := []string{"submit", stem, "--retry", "--timeout=1h", "--json", "-o", filepath.Join(c.name, "proof")}
	cmd := c.clientCommand(append(args, flags...)...)
	// A client commits to a circuit's preprocessed values once, and not for each cluster.
	cmd.Env = append(os.Environ(), "RPP_REMEMBER="+filepath.Join(c.s.shared, "remembered"))
	return cmd
}

// submit waits for a proof, and returns the ID of its job.
func (c *splitCluster) submit(stem string) (string, outcome, error) {
	out, err := timedWith(c.submitCommand(stem), func(pid int) {
		c.network.attach(pid, &link{})
		c.slowProcess(pid)
	})
	c.ended = time.Now()
	var job struct{ ID string }
	if err == nil {
		err = json.Unmarshal(out.stdout, &job)
	}
	return job.ID, out, err
}

// forget deletes a job, because the cluster would otherwise return its proof for the same inputs.
func (c *splitCluster) forget(job string) error {
	_, err := timed(c.clientCommand("jobs", "delete", job))
	return err
}

// proveUntimed makes a proof that is no sample. It returns the CPU time of the devices, and the latency.
func (c *splitCluster) proveUntimed(stem string) (cpu, latency time.Duration, err error) {
	c.proofs++
	before := c.devicesCPUTime()
	job, out, err := c.submit(stem)
	if err != nil {
		return 0, 0, err
	}
	return c.devicesCPUTime() - before, out.wall, c.forget(job)
}

// warmFor is shorter than the minute after which an idle worker releases its buffers. The slowing does not stretch that minute.
const warmFor = 45 * time.Second

// warmUp makes an untimed proof, unless the cluster has just made one. That proof is slowed too, because the devices learn
// their speed from it.
func (c *splitCluster) warmUp(stem string) error {
	if time.Since(c.ended) < warmFor {
		return nil
	}
	_, _, err := c.proveUntimed(stem)
	return err
}

// prove times a proof on the slowed cluster, and keeps its timeline beside the logs.
func (c *splitCluster) prove(shape *splitShape) (splitRun, error) {
	c.proofs++
	run := splitRun{Name: fmt.Sprintf("%s/%d", c.name, c.proofs), First: c.proofs == 1, Share: c.share}
	voter := []int{c.nodes[0].pid}
	started := c.throttle.addChildren()
	ofDevices, ofWorkers, ofVoter := c.devicesCPUTime(), totalCPUTime(c.workers), totalCPUTime(voter)
	job, out, err := c.submit(shape.stem)
	if err != nil {
		return run, err
	}
	relative := func(d time.Duration) float64 { return float64(d) / float64(shape.whole) }
	run.Seconds, run.Ratio = out.wall.Seconds()*run.Share, relative(out.wall)*run.Share
	if run.First {
		run.OfFirst = run.Seconds / shape.first.Seconds()
	}
	run.OfAlone = run.Seconds / shape.latencyAlone(run.First).Seconds()
	// The timers would have run only for the latency at full speed.
	excess := func(pids []int) time.Duration {
		return time.Duration(c.idle.total(pids) * (1 - run.Share) * float64(out.wall))
	}
	run.DevicesCPU = relative(c.devicesCPUTime() - ofDevices - excess(childrenOf(c.workers...)))
	run.WorkersCPU = relative(totalCPUTime(c.workers) - ofWorkers - excess(c.workers))
	run.ClientCPU, run.VoterCPU = relative(out.cpu), relative(totalCPUTime(voter)-ofVoter)
	run.Restarted = c.throttle.addChildren() - started

	var text []byte
	_, err = c.keepTimeline(job, "txt")
	if err == nil {
		text, err = c.keepTimeline(job, "json", "--json")
	}
	if err == nil {
		err = run.readTimeline(text)
	}
	return run, errors.Join(err, c.forget(job))
}

func (c *splitCluster) keepTimeline(job, extension string, flags ...string) ([]byte, error) {
	out, err := timed(c.clientCommand(append([]string{"jobs", "show", job, "--timeline"}, flags...)...))
	if err != nil {
		return nil, err
	}
	return out.stdout, os.WriteFile(filepath.Join(c.logs, fmt.Sprintf("%d.%s", c.proofs, extension)), out.stdout, 0o644)
}

// endedWithJob is the outcome of a helper whose report was still on its way when the proof was released.
const endedWithJob = "revoked: the job has ended"

var predictionText = regexp.MustCompile(`predicted (\S+) instead of (\S+) alone`)

// readTimeline reads the output of 'jobs show --timeline --json'.
func (r *splitRun) readTimeline(text []byte) error {
	var shown struct {
		Job      struct{ Attempts, Workers int }
		Timeline struct {
			Spans []struct {
				Kind, Name, Reason, Outcome string
				Shards                      []int
			}
		}
	}
	if err := json.Unmarshal(text, &shown); err != nil {
		return err
	}
	if len(shown.Timeline.Spans) == 0 {
		return errors.New("the job has no timeline")
	}
	r.Attempts, r.Workers = shown.Job.Attempts, shown.Job.Workers
	inherited := map[int]bool{}
	for _, span := range shown.Timeline.Spans {
		switch {
		case span.Reason == "inherited":
			for _, shard := range span.Shards {
				inherited[shard] = true
			}
		case span.Kind != "lease":
		case span.Name != "help":
			r.Predicted = predictedRatio(span.Reason)
		case span.Outcome != "helped" && span.Outcome != endedWithJob:
			r.Dropped++
		}
	}
	r.Inherited = len(inherited)
	return nil
}

// predictedRatio reads the reason for a grant.
func predictedRatio(reason string) float64 {
	if match := predictionText.FindStringSubmatch(reason); match != nil {
		split, splitErr := time.ParseDuration(match[1])
		alone, aloneErr := time.ParseDuration(match[2])
		if splitErr == nil && aloneErr == nil && alone > 0 {
			return float64(split) / float64(alone)
		}
	}
	return 1
}
