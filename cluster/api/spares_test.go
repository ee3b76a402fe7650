package api

import (
	"bytes"
	"context"
	"net/http/httptest"
	"testing"
	"testing/synctest"
	"time"
)

func TestOnlyARecycledBodyIsOverwritten(t *testing.T) {
	var buffers spares
	read := func(fill byte, size int) *call {
		sent := bytes.Repeat([]byte{fill}, size)
		r, c := httptest.NewRequest("POST", "/", bytes.NewReader(sent)), new(call)
		r.Header.Set("Content-Type", "application/proto")
		if c.readBulk(r, &buffers); !bytes.Equal(c.bulk, sent) {
			t.Fatalf("body %d was not read as it was sent", fill)
		}
		return c
	}
	kept, recycled := read(1, 5*bulkBytes), read(2, 5*bulkBytes)
	for range 2 {
		BodyRecycler(context.WithValue(ctx, callKey{}, recycled))()
	}
	next, last := read(3, 5*bulkBytes+9), read(4, 5*bulkBytes)
	if kept.bulk[0] != 1 || recycled.bulk[0] != 3 || next.bulk[0] != 3 || last.bulk[0] != 4 {
		t.Errorf("the bodies begin with %d, %d, %d and %d, want 1, 3, 3 and 4", kept.bulk[0], recycled.bulk[0], next.bulk[0], last.bulk[0])
	}
}

func TestSparesAreBoundedInSizeAndTime(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var buffers spares
		for range 3 {
			buffers.put(make([]byte, spareBytes/2))
		}
		if small := buffers.get(bulkBytes); cap(small) > 2*bulkBytes || buffers.bytes != spareBytes {
			t.Errorf("a small body occupies %d bytes, and %d bytes are kept", cap(small), buffers.bytes)
		}
		time.Sleep(spareTime)
		if synctest.Wait(); buffers.bytes != 0 || len(buffers.list) != 0 {
			t.Errorf("%d bytes are still kept", buffers.bytes)
		}
	})
}
