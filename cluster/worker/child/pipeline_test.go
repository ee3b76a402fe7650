package child

import (
	"bytes"
	"syscall"
	"testing"
	"time"

	"rpp-node/cluster/worker"
	"rpp-node/prover/platform/testenv"
)

// during has something happen while the device works on a task.
func (r *rig) during(t *testing.T, task *worker.Task, happens func()) []byte {
	t.Helper()
	result, err := r.Run(t.Context(), task, func(stage string) {
		if stage == "" {
			happens()
		}
	})
	if err != nil {
		t.Fatal(err)
	}
	return result.ProofFile
}

// A task that was told of before is proved once, whatever became of the word meanwhile.
func TestNext(t *testing.T) {
	testenv.Long(t)
	j := small(t)
	for name, then := range map[string]func(r *rig, next *worker.Task){
		"as told":    func(*rig, *worker.Task) {},
		"told again": func(r *rig, next *worker.Task) { r.Next(next) },
		"taken back": func(r *rig, _ *worker.Task) { r.Next(nil) },
		"another":    func(r *rig, _ *worker.Task) { other := j.task; r.Next(&other) },
		"another key": func(r *rig, _ *worker.Task) {
			s := *j.task.Spec
			s.ChainID++
			r.Next(&worker.Task{Spec: &s, Witness: j.task.Witness})
		},
		"another, begun": func(r *rig, _ *worker.Task) { other := j.task; r.Next(&other); time.Sleep(30 * time.Millisecond) },
		"process gone": func(r *rig, _ *worker.Task) {
			p := r.current
			syscall.Kill(p.cmd.Process.Pid, syscall.SIGKILL)
			<-p.done
		},
	} {
		t.Run(name, func(t *testing.T) {
			r := open(t, nil)
			r.proves(t, j) // it has the key now
			first, next := j.task, j.task
			if !bytes.Equal(r.during(t, &first, func() { r.Next(&next) }), j.file) {
				t.Error("the first task got another file")
			}
			then(r, &next)
			if !bytes.Equal(r.during(t, &next, func() {}), j.file) {
				t.Error("the next task got another file")
			}
			r.proves(t, j) // nothing is left on the way
			if p := r.current; p.queuedTask != nil || p.awaitedTask != nil {
				t.Error("a task is kept")
			}
			if p := r.current; name == "as told" && p.lastTaskID != 4 {
				t.Errorf("%d tasks were sent, want 4", p.lastTaskID)
			}
		})
	}
}
