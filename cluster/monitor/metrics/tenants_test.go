package metrics

import (
	"fmt"
	"testing"
)

func TestTenantLabelsAreBoundedAndStable(t *testing.T) {
	m := fresh()
	var list []TenantUse
	for i := range 100 {
		list = append(list, TenantUse{Name: fmt.Sprint("t", i), Jobs: 1, UnfinishedJobs: 1})
	}
	m.SetTenants(list)
	list[0].Jobs, list[1] = 5, TenantUse{Name: "newcomer", Jobs: 1000}
	m.SetTenants(list)
	all := gathered(t, m)
	if n := len(all["rpp_tenant_jobs_total"].Metric); n != tenantLabelsMax+1 {
		t.Errorf("%d series", n)
	}
	for series, want := range map[string]float64{
		`rpp_tenant_jobs_total{tenant="t0"}`: 5, `rpp_tenant_jobs_total{tenant="(other)"}`: 1036, `rpp_tenant_unfinished_jobs{tenant="t1"}`: 0,
	} {
		if got, ok := value(all, series); !ok || got != want {
			t.Errorf("%s is %v (found: %v), want %v", series, got, ok, want)
		}
	}
}
