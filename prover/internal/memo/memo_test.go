package memo

import "testing"

func TestTableKeepsWhatIsUsedAndStaysBounded(t *testing.T) {
	var table Table[int, int]
	computed := map[int]int{}
	get := func(key int) {
		got := table.Get(key, func() int {
			computed[key]++
			return key * key
		})
		if got != key*key {
			t.Fatalf("key %d has the result %d", key, got)
		}
	}
	const frequent = -1
	for key := range 10 * generationCount {
		get(frequent)
		get(key)
		if held := len(table.newer) + len(table.older); held > 2*generationCount {
			t.Fatalf("the table holds %d results", held)
		}
	}
	get(0)
	if computed[frequent] != 1 || computed[0] != 2 {
		t.Errorf("the frequent key was computed %d times and the oldest %d times, want 1 and 2", computed[frequent], computed[0])
	}
}
