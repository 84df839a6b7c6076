// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

// The curves of the last minutes, a line for each node, with the views marked.
/* global uPlot, h, count, clock */
/* exported Curves */

const CURVE_SECONDS = 300;
const SHOWN_SECONDS_MIN = 60;
// A node's clock and the stream of events drift against each other, so a second may get no point of its own.
const POINT_LASTS_SECONDS = 2;
const CHART_HEIGHT = 150;
// Title, field of a point, and whether all nodes have the same value.
const CHARTS = [
  ['Commits a second, by origin', 'ownWriteSets'],
  ['Commit latency in ms', 'latencyMs'],
  ['Lag in write sets', 'lag'],
  ['Who slows the writers, requests a second', 'flowRequests'],
  ['Certification conflicts a second', 'conflicts', true],
  ['Aborted transactions a second', 'aborts'],
];

class Curves {
  constructor(place) {
    this.place = place;
    this.points = new Map(); // by the node's name, then by the second
    this.names = [];
    this.plots = [];
    this.views = [];
    matchMedia('(prefers-color-scheme: dark)').addEventListener('change', () => this.build());
    new ResizeObserver(() => this.plots.forEach(plot => plot.setSize(this.size(plot.root.parentNode)))).observe(place);
  }

  size(figure) {
    return {width: figure.clientWidth, height: CHART_HEIGHT};
  }

  add(member, point) {
    if (!this.points.has(member.name)) {
      this.points.set(member.name, new Map());
    }
    this.points.get(member.name).set(Math.round((point.timeMs - member.clockOffsetMs) / 1000), point);
  }

  show(overview) {
    const now = Math.floor(overview.timeMs / 1000);
    overview.members.filter(member => member.now).forEach(member => this.add(member, member.now));
    this.points.forEach((points, name) => {
      [...points.keys()].filter(second => second < now - CURVE_SECONDS).forEach(second => points.delete(second));
      if (points.size === 0) {
        this.points.delete(name);
      }
    });
    this.views = overview.history.filter(event => event.kind === 'view').map(event => event.timeMs / 1000);
    this.self = overview.node;
    // A sidecar that has just started has no five minutes to show.
    const length = Math.max(SHOWN_SECONDS_MIN, ...[...this.points.values()].map(points => now + 1 - Math.min(...points.keys())));
    this.seconds = Array.from({length}, (unused, index) => now - length + 1 + index);
    const names = [...this.points.keys()].sort();
    if (JSON.stringify(names) !== JSON.stringify(this.names)) {
      this.names = names;
      this.build();
    } else {
      this.plots.forEach((plot, index) => plot.setData(this.data(CHARTS[index])));
    }
  }

  data([, field, isShared]) {
    return [this.seconds, ...(isShared ? [this.self] : this.names).map(name => {
      const points = this.points.get(name) || new Map();
      return this.seconds.map(second => {
        for (let age = 0; age <= POINT_LASTS_SECONDS; age++) {
          const point = points.get(second - age);
          if (point) {
            return point[field] < 0 ? null : point[field];
          }
        }
        return null;
      });
    })];
  }

  build() {
    this.plots.forEach(plot => plot.destroy());
    const figures = this.names.length === 0 ? [] : CHARTS.map(([title]) => h('figure', {}, h('figcaption', {}, title)));
    this.place.replaceChildren(...figures);
    this.plots = figures.map((figure, index) => new uPlot(this.options(figure, CHARTS[index]), this.data(CHARTS[index]), figure));
  }

  options(figure, [, , isShared]) {
    const colour = name => getComputedStyle(document.body).getPropertyValue(name).trim();
    const palette = colour('--series').split(/\s+/);
    const axis = {stroke: colour('--quiet'), grid: {stroke: colour('--line'), width: 1}, ticks: {show: false}, font: '11px system-ui'};
    const number = value => value === null || value === undefined ? '–' : value < 10 ? String(Number(value.toFixed(2))) : count(value);
    // Without a pointer on the chart the legend shows the latest values.
    const value = (plot, pointed, series, index) => number(index === null ? plot.data[series][this.seconds.length - 1] : pointed);
    return {
      ...this.size(figure),
      padding: [8, 26, 0, 0],
      cursor: {y: false, drag: {x: false, y: false}},
      scales: {y: {range: (plot, least, most) => [0, Math.max(1, 1.1 * most)]}},
      axes: [
        {...axis, size: 26, space: 70, incrs: [15, 30, 60, 120], values: (plot, ticks) => ticks.map(tick => clock(tick * 1000).slice(-8))},
        {...axis, size: 48, values: (plot, ticks) => ticks.map(number)}],
      series: [{}, ...(isShared ? ['all nodes'] : this.names).map((label, index) =>
        ({label, value, stroke: isShared ? colour('--text') : palette[index % palette.length], width: 1.5, points: {show: false}}))],
      legend: {markers: {width: 0, fill: (plot, series) => plot.series[series].stroke(plot, series)}},
      hooks: {draw: [plot => this.markViews(plot, colour('--quiet'))]},
    };
  }

  markViews(plot, colour) {
    const {ctx, bbox} = plot;
    ctx.save();
    ctx.strokeStyle = colour;
    ctx.globalAlpha = 0.6;
    ctx.lineWidth = devicePixelRatio;
    ctx.setLineDash([4, 4]);
    ctx.beginPath();
    this.views.map(second => plot.valToPos(second, 'x', true)).filter(x => x >= bbox.left && x <= bbox.left + bbox.width).forEach(x => {
      ctx.moveTo(x, bbox.top);
      ctx.lineTo(x, bbox.top + bbox.height);
    });
    ctx.stroke();
    ctx.restore();
  }
}
