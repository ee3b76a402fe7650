package worker

import (
	"context"
	"errors"
	"testing"
	"testing/synctest"
	"time"

	"rpp-node/cluster/api/proto/rpp/internalv1"
)

// twoSlots makes the rig's device the first of two slots of a GPU.
func twoSlots(c *Config) (second *fake) {
	first := c.Devices[0].(*fake)
	first.info.Kind, first.info.ShareBytes, first.rate = "cuda:0", 1<<28, 1e8
	second = &fake{info: Info{Name: "slot1", Kind: "cuda:0", MemoryBytes: 1 << 28, ShareBytes: 1 << 28, IsExtraSlot: true}, takes: first.takes}
	c.Devices = append(c.Devices, second)
	return second
}

func TestLargePartRunsAloneOnItsGPU(t *testing.T) {
	var second *fake
	bubbleWith(t, func(c *Config) { second = twoSlots(c) }, func(r *rig) {
		c, h := r.accept()
		if h.Devices[1].Rates["state"] != h.Devices[0].Rates["state"] || h.Devices[1].Rates["state"] == 0 {
			t.Errorf("the second slot does not have the rates of the first: %v", h.Devices)
		}
		r.welcome(c)
		for n, change := range []func(*internalv1.Grant){
			func(g *internalv1.Grant) { g.Device = "slot1" },
			func(g *internalv1.Grant) { g.PeakBytes = 1 << 29 },
			func(g *internalv1.Grant) { g.Device = "slot1" },
			func(*internalv1.Grant) {},
		} {
			g := grant(n + 1)
			change(g)
			c.grant(g)
		}
		for step, want := range [][2]string{{"", "\x01"}, {"\x02", "\x01"}, {"\x02\x04", "\x01\x03"}} {
			if got := [2]string{string(r.dev.order()), string(second.order())}; got != want {
				t.Fatalf("after %d proofs the slots have begun %q, want %q", step, got, want)
			}
			if step == 0 && second.next != nil {
				t.Error("a slot may begin a part early that has to wait for the GPU")
			}
			time.Sleep(r.dev.takes)
		}
		if !r.dev.tasks[0].Exclusive || r.dev.tasks[1].Exclusive {
			t.Error("exactly the large task must be exclusive")
		}
	})
}

// fallible is a device whose GPU fails its first calibration, and is set aside until back is closed.
type fallible struct {
	*fake
	failed, back chan struct{}
}

func (f fallible) SetAside() (string, <-chan struct{}) {
	select {
	case <-f.back:
		return "", make(chan struct{})
	default:
	}
	select {
	case <-f.failed:
		return "no memory", f.back
	default:
		return "", f.failed
	}
}

func (f fallible) Calibrate(context.Context, string) (float64, error) {
	if reason, _ := f.SetAside(); reason != "" {
		return 1e7, nil
	}
	close(f.failed)
	synctest.Wait()
	return 0, errors.New("no memory")
}

func TestLeaderHearsWhenAGPUIsSetAsideAndWhenItReturns(t *testing.T) {
	var dev fallible
	bubbleWith(t, func(c *Config) {
		dev = fallible{c.Devices[0].(*fake), make(chan struct{}), make(chan struct{})}
		dev.info.Kind, c.Devices[0], c.Families = "cuda:0", dev, []string{"pruning"}
	}, func(r *rig) {
		<-dev.failed
		time.Sleep(time.Millisecond)
		c, h := r.accept()
		if d := h.Devices[0]; !d.SetAside || d.Rates["pruning"] != 1e7 || len(d.VariantRates) > 0 {
			t.Fatalf("offered %v, want the rates of the CPU", d)
		}
		r.welcome(c)
		close(dev.back)
		if _, h = r.accept(); h.Devices[0].SetAside || h.Devices[0].Rates["pruning"] != 1e7 {
			t.Errorf("offered %v after the return", h.Devices[0])
		}
	})
}
