package feed

import "testing"

func TestCount(t *testing.T) {
	calls, err := Parse(`5 alloc 4096
6 up 1 2 100
7 await 2 1 1
8 launch 3 1 transform
9 launch 4 1 hash
10 down 5 1 30
11 wait 5
11 ran 3 4 1000 10 64 80 32
11 ran 4 1 2000 20 500 0 8
12 sync
`)
	if err != nil {
		t.Fatal(err)
	}
	want := Counts{Blocking: 3, Allocations: 1, Launches: 2, Instructions: 3000, UpBytes: 100, DownBytes: 30, KernelBytes: 64 + 80/4 + 32}
	if got := Count(calls, map[string]bool{"transform": true}); got != want {
		t.Errorf("%+v, want %+v", got, want)
	}
	for _, trace := range []string{"1 launch 1 1 k\n", "1 ran 1 1 1 1 1 1 1\n", "1 up 1 1\n", "1 sync 1\n", "1 jump\n", "sync\n"} {
		if _, err := Parse(trace); err == nil {
			t.Errorf("%q is accepted", trace)
		}
	}
}
