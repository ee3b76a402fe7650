package worker

import "testing"

// A witness that a device reads is overwritten when it has been read.
func TestInputsAreWipedAfterUse(t *testing.T) {
	in := &inputs{task: &Task{Witness: []byte("secret")}}
	in.withTask(func(task *Task) {
		in.wipe()
		if string(task.Witness) != "secret" {
			t.Error("overwritten while it is read")
		}
	})
	if string(in.task.Witness) != "\x00\x00\x00\x00\x00\x00" {
		t.Error("not overwritten")
	}
	in.withTask(func(*Task) { t.Error("lent after its end") })
}
