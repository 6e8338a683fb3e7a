// The parts of `hadr.plan/1` that the page reads. crates/plan/src/outcome.rs describes the fields.

type Measure = 'rto' | 'rpo' | 'write-latency' | 'first-copy';
type Basis = 'simulated' | 'computed' | 'assumed';
type Timeouts = 'default' | 'tuned';
type CostParts = Record<string, number>;

interface Limit {
  application: string;
  measure: Measure;
  class: string | null;
  limit_s: number | null;
}

interface Phase {
  name: string;
  s: number;
  basis: Basis;
}

interface Measured {
  figure: Figure;
  worst: Figure;
  target_s: number | null;
  phases: Phase[];
}

interface DisasterResult {
  disaster: string;
  class: string;
  verdict: TargetVerdict;
  runs: number;
  split_brain_grade: number;
  degraded_s: number;
  rto: Measured;
  rpo: Measured;
}

interface Standby {
  site: string;
  is_active: boolean;
  capacity_percent: number;
  is_scaled_up: boolean;
  copy_interval_s: number | null;
}

interface Application {
  name: string;
  protection: string;
  systems: string[];
  data_tb: number;
  daily_change_tb: number;
  annual_cost: number;
  cost: CostParts;
  servers: number;
  partner_site: string | null;
  standby: Standby | null;
  cold_site: string | null;
  backups: { site: string; interval_s: number; retention_s: number; is_immutable: boolean }[];
  snapshot_interval_s: number | null;
  write_latency: { service: string; p99_s: number; target_s: number | null } | null;
  results: DisasterResult[];
  alternatives: { protection: string; annual_cost: number | null; ruled_out_by: Limit[] }[];
  scenario: string;
}

interface Link {
  gbit_s: number | null;
  existing_gbit_s: number | null;
  annual_cost: number;
  peak_gbit_s: number;
  mean_gbit_s: number;
  first_copy_s: number | null;
}

interface Site {
  name: string;
  km: number;
  is_in_home_region: boolean;
  roles: string[];
  link: Link | null;
}

interface Risk {
  cost_to_avoid: number | null;
  kind: string;
  applications: string[];
}

interface Saving {
  application: string;
  measures: Measure[];
  is_logical: boolean;
  relaxed_to_s: number;
  annual_saving: number;
  is_simulated: boolean;
}

interface Plan {
  annual_cost: number;
  verdict: TargetVerdict;
  cost: CostParts;
  shared_cost: number;
  sites: Site[];
  witness_km: number | null;
  failover: { is_automatic: boolean; has_leases: boolean } | null;
  timeouts: Timeouts;
  required_settings: {
    section: string;
    key: string;
    value: string;
    applications: string[];
    replaces_own: boolean;
  }[];
  applications: Application[];
  risks: Risk[];
  costliest_targets: Saving[];
  relaxed_targets: Limit[];
}

interface Conflict {
  targets: Limit[];
  /** A name, or an object whose only key is the name. */
  cause: string | Record<string, Record<string, string | number>>;
  remedy: Limit | null;
}

interface Rejection {
  annual_cost: number;
  application: string;
  protection: string;
  is_automatic: boolean | null;
  timeouts: Timeouts;
  disaster: string | null;
  measure: Measure | null;
  figure: Figure;
  target_s: number | null;
  verdict: TargetVerdict;
  unknown_because: string | null;
}

declare const data: {
  status: 'planned' | 'infeasible' | 'undecided';
  is_firm: boolean;
  currency: string;
  plan: Plan | null;
  closest_plan: Plan | null;
  conflicts: Conflict[];
  rejected: Rejection[];
  search: {
    is_complete: boolean;
    least_possible_cost: number | null;
    designs_simulated: number;
    runs: number;
    first_fresh_seed: number;
    confidence: { share_percent: number; level_percent: number };
  };
  assumptions: { own_settings: string[]; [name: string]: number | boolean | string[] };
  estate: string;
  reproduce: string;
  version: string;
};

/** By key and language. */
declare const texts: Record<string, Record<string, string>>;
