package device

import (
	"bytes"
	"testing"
)

// Tasks that are sent while another is proved wait for it, unless they are taken back.
func TestServeTakesTasksAhead(t *testing.T) {
	j := small(t)
	began, goOn := make(chan struct{}), make(chan struct{})
	p := serve(t, Options{OnTaskStart: func([]byte) { began <- struct{}{}; <-goOn }})
	p.ask(t, j.load(3))
	send := func(list ...Message) {
		t.Helper()
		for _, m := range list {
			if err := Write(p.in, m); err != nil {
				t.Fatal(err)
			}
		}
	}
	proved := func(id uint64) {
		t.Helper()
		m := p.answer(t)
		if got, ok := m.(*Proved); !ok || got.ID != id || !bytes.Equal(got.File, j.file) {
			t.Fatalf("%T, want the proof of task %d", m, id)
		}
	}
	send(j.task(1))
	<-began
	send(j.task(2), j.task(3), &Drop{ID: 2}, &Drop{ID: 1}, &Drop{ID: 9})
	send(&Calibrate{Family: "identity"}) // was taken in after them
	goOn <- struct{}{}
	proved(1)
	<-began
	goOn <- struct{}{}
	proved(3)
	if m, ok := p.read(t).(*Failed); !ok || m.ID != 0 {
		t.Errorf("%+v, want that nothing is known of the family", m)
	}
}
