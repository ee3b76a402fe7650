//go:build !portable

package memory

import (
	"testing"
	"testing/fstest"
)

func TestOwnsMemory(t *testing.T) {
	const enabled = "kernel/mm/transparent_hugepage/enabled"
	const balloon = "bus/virtio/drivers/virtio_balloon/virtio3/features"
	for _, c := range []struct {
		name, path, contents string
		want                 bool
	}{
		{"no balloon", "bus/virtio/drivers/virtio_balloon/uevent", "", true},
		{"a balloon that only inflates", balloon, "0110000000\n", true},
		{"free page reporting", balloon, "0110010100\n", false},
		{"features that cannot be read", balloon, "", false},
		{"huge pages are off", enabled, "always madvise [never]\n", false},
		{"Hyper-V", "bus/vmbus/drivers/hv_balloon/1eccfd72-4b41/id", "", false},
	} {
		sys := fstest.MapFS{enabled: {Data: []byte("always [madvise] never\n")}}
		sys[c.path] = &fstest.MapFile{Data: []byte(c.contents)}
		if got := offersHugePages(sys) && ownsMemory(sys); got != c.want {
			t.Errorf("%s: huge pages are chosen: %v", c.name, got)
		}
	}
	if offersHugePages(fstest.MapFS{}) {
		t.Error("a machine without sysfs offers huge pages")
	}
}
