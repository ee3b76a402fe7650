package main

import (
	"strings"

	"github.com/grafana/grafana-foundation-sdk/go/cog"
	"github.com/grafana/grafana-foundation-sdk/go/common"
	"github.com/grafana/grafana-foundation-sdk/go/dashboard"

	"rpp-node/cluster/internal/monitoring"
)

// source is the Prometheus that the reader of a board has chosen.
var source = common.DataSourceRef{Type: cog.ToPtr("prometheus"), Uid: cog.ToPtr("${datasource}")}

// gridWidth is the number of columns of a dashboard.
const gridWidth = 24

// board is a board in Grafana's words: those of the format that every version of it imports.
//
//lint:ignore SA1019 version 2 of the format is for Grafana 12 and later
func board(b monitoring.Board) (dashboard.Dashboard, error) {
	//lint:ignore SA1019 as above
	d := dashboard.NewDashboardBuilder(b.Title).
		Uid("rpp-"+strings.ReplaceAll(b.File, "_", "-")).
		Description(b.Description).
		Tags([]string{"rpp"}).
		Time("now-1h", "now").
		Refresh("30s").
		Tooltip(dashboard.DashboardCursorSyncCrosshair).
		WithVariable(dashboard.NewDatasourceVariableBuilder("datasource").Label("Prometheus").Type("prometheus")).
		WithVariable(clusters())
	if b.Proof {
		d.WithVariable(families())
	}
	for _, p := range b.Figures {
		d.WithPanel(figure(p).Span(uint32(gridWidth / len(b.Figures))))
	}
	for _, r := range b.Rows {
		d.WithRow(dashboard.NewRowBuilder(r.Title))
		for i, p := range r.Panels {
			width := gridWidth / 2
			if i%2 == 0 && i == len(r.Panels)-1 { // It has no neighbour.
				width = gridWidth
			}
			d.WithPanel(graph(p).Span(uint32(width)))
		}
	}
	return d.Build()
}

// clusters lets the reader choose one cluster. The sum of several clusters would hide the outage of one.
func clusters() *dashboard.QueryVariableBuilder {
	return dashboard.NewQueryVariableBuilder("cluster").Label("Cluster").Datasource(source).
		Description("The list is empty until Prometheus has loaded the rules in alerts.yml.").
		Query(dashboard.StringOrMap{String: cog.ToPtr("label_values(" + monitoring.NodeInfo + ", cluster)")}).
		Refresh(dashboard.VariableRefreshOnTimeRangeChanged).Sort(dashboard.VariableSortAlphabeticalAsc)
}

// families lets the reader choose circuit families; the default is all. Grafana reads the
// list from Prometheus, so a new family needs no change to a dashboard.
func families() *dashboard.QueryVariableBuilder {
	one := func(s string) dashboard.StringOrArrayOfString {
		return dashboard.StringOrArrayOfString{ArrayOfString: []string{s}}
	}
	return dashboard.NewQueryVariableBuilder("proof").Label("Family").Description("Users' own circuits are the family registered.").Datasource(source).
		Query(dashboard.StringOrMap{String: cog.ToPtr("label_values(" + familySeries() + ", proof)")}).
		Refresh(dashboard.VariableRefreshOnDashboardLoad).Sort(dashboard.VariableSortAlphabeticalAsc).
		Multi(true).IncludeAll(true).AllValue(".*").
		Current(dashboard.VariableOption{Selected: cog.ToPtr(true), Text: one("All"), Value: one("$__all")})
}

// familySeries selects series that every node exports from its start, one for each family.
func familySeries() string {
	return `rpp_runtime_proof_cache_hits_total{proof!="other"}`
}
