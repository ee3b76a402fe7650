package node

import (
	"testing"
	"testing/synctest"

	"rpp-node/cluster/test/poll"
)

func TestPreloadOutlivesARestartOfAllNodes(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		ctx, w := start(t, 3, 0)
		_, all := addPreloadedWorker(ctx, t, w, 100)
		asked := w.leader().Name()
		for _, name := range w.names {
			w.kill(name)
		}
		restarted := &keyHolder{standIn: standIn{w, "worker-1/0"}, capacity: 100}
		w.device = restarted
		for _, name := range w.names {
			if name != asked {
				w.open(name)
			}
		}
		poll.True(t, "the worker has loaded the keys again", func() bool { return len(restarted.Keys().Held) == all })
	})
}
