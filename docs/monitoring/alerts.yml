# Rules for Prometheus. The labels "mesh" and "member" come from the nodes, "job" and "instance" from the scrape.
groups:
  - name: membership
    rules:
      # Others of its mesh run, or it has never found anybody. Who is the last one of a mesh is not to blame: see MembershipMemberIsDead.
      - alert: MembershipNodeIsAlone
        expr: |
          (membership_node_unanswered_seconds > 0 or membership_node_alive == 1)
          and on (mesh) count by (mesh) (group by (mesh, member) (membership_node_info)) > 1
          or
          membership_node_unanswered_seconds > 0 unless on (mesh) membership_member_down_seconds
        for: 1m
        labels:
          severity: critical
        annotations:
          summary: '{{ $labels.instance }} ({{ $labels.member }}) is alone: nobody answers it, or it asks nobody'
          description: 'Check its seeds, its key, membership.cluster-name, its advertised address, and whether UDP passes both ways. Its log says whom it asks.'
      # Half of the nodes have to say so: to one whose own network comes and goes, all others do.
      - alert: MembershipMemberFlaps
        expr: |
          count by (mesh, member) (membership_member_returns > 3)
          >= on (mesh) group_left count by (mesh) (membership_node_info) / 2
        labels:
          severity: warning
        annotations:
          summary: '{{ $labels.member }} in the mesh {{ $labels.mesh }} goes and comes back again and again'
          description: 'More than three times in 30 minutes. It crashes and is started again, stands still for long, or has a network that comes and goes. The history endpoint says which.'
      # Who is scraped lives, and what a node says that is alone does not count.
      - alert: MembershipMemberIsDead
        expr: |
          max by (mesh, member, status) (
            membership_member_down_seconds unless on (job, instance) ALERTS{alertname="MembershipNodeIsAlone"}
          ) < 3600
          unless on (mesh, member) membership_node_info
          unless on (mesh, member) ALERTS{alertname="MembershipMemberFlaps"}
        for: 1m
        labels:
          severity: warning
        annotations:
          summary: '{{ $labels.member }} in the mesh {{ $labels.mesh }} is {{ $labels.status }}'
          description: >-
            {{ with printf "last_over_time(membership_node_info{mesh=%q, member=%q}[1d])" $labels.mesh $labels.member | query -}}
            It was {{ . | first | label "instance" }} of {{ . | first | label "job" }}. {{ end -}}
            It went without a goodbye. If it is gone for good, POST {"action": "mark-left"} to /actuator/membership/{{ $labels.member }}
            at any other member, and all know; that member needs management.endpoint.membership.access=unrestricted, or it answers 405.
            The alert ends with that, when the member is back, or after an hour.
      # A node takes a member for dead that is scraped, or one node has known of more members all the time than another one ever did.
      - alert: MembershipViewsDiffer
        expr: |
          (
            count by (mesh) (membership_member_down_seconds > 120 and on (mesh, member) membership_node_info)
            or
            max by (mesh) (min_over_time(membership_node_alive[2m]) and membership_node_alive)
            > min by (mesh) (max_over_time(membership_node_alive[2m]) and membership_node_alive)
          )
          unless on (mesh) ALERTS{alertname="MembershipNodeIsAlone"}
        for: 1m
        labels:
          severity: warning
        annotations:
          summary: 'Nodes of the mesh {{ $labels.mesh }} disagree for 3 minutes about who is alive'
          description: 'Views of a healthy mesh agree within seconds: look for a network that is split, or loses all or large datagrams between some nodes.'
      - alert: MembershipWrongSuspicions
        expr: |
          max by (mesh) (
            sum by (job, instance) (increase(membership_status_changes_total{from="suspect", to="alive"}[10m]))
            * on (job, instance) group_left (mesh) max by (job, instance, mesh) (membership_node_info)
          ) > 10
        labels:
          severity: warning
        annotations:
          summary: 'Members of the mesh {{ $labels.mesh }} were suspected and alive again {{ $value | printf "%.0f" }} times in 10 minutes'
          description: 'A member pauses for seconds, or datagrams are lost. The history endpoint shows which one, and its accusers.'
      - alert: MembershipOtherKeyOrMesh
        expr: |
          sum by (mesh) (
            sum by (job, instance) (increase(membership_datagrams_dropped_total{reason=~"undecryptable|replayed|misdirected|other-cluster|foreign-network"}[2m]))
            * on (job, instance) group_left (mesh) max by (job, instance, mesh) (membership_node_info)
          ) > 0
        for: 2m
        labels:
          severity: warning
        annotations:
          summary: 'Nodes of the mesh {{ $labels.mesh }} get datagrams that are not from it'
          description: >-
            Another key, another membership.cluster-name, a network that is not allowed, or an intruder. The log names the source, at
            {{- range printf "sum by (job, instance) (increase(membership_datagrams_dropped_total{reason=~\"undecryptable|replayed|misdirected|other-cluster|foreign-network\"}[2m])) > 0 and on (job, instance) membership_node_info{mesh=%q}" $labels.mesh | query }}
            {{ .Labels.instance }}{{ end }}
      - alert: MembershipFlood
        expr: sum by (job, instance) (increase(membership_datagrams_dropped_total{reason=~"rate-limited|malformed|not-a-message"}[5m])) > 1000
        labels:
          severity: warning
        annotations:
          summary: '{{ $labels.instance }} gets {{ $value | printf "%.0f" }} useless datagrams in 5 minutes'
          description: 'Its log names a source of them once in ten seconds.'
      - alert: MembershipTooManyMembers
        expr: sum by (job, instance) (increase(membership_datagrams_dropped_total{reason="too-many-members"}[5m])) > 0
        labels:
          severity: warning
        annotations:
          summary: '{{ $labels.instance }} has no room for more members'
          description: 'Raise membership.max-members, or find out who makes them up.'
      - alert: MembershipMessageTooLarge
        expr: sum by (job, instance) (increase(membership_datagrams_dropped_total{reason=~"too-large|oversized"}[15m])) > 0
        labels:
          severity: warning
        annotations:
          summary: 'A message does not fit membership.max-packet-size at {{ $labels.instance }}'
          description: 'Make the payloads smaller, or the limit larger at all members.'
      - alert: MembershipNodeDoubtsItself
        expr: membership_health_multiplier >= 3 unless on (job, instance) ALERTS{alertname="MembershipNodeIsAlone"}
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: '{{ $labels.instance }} stretches its timeouts {{ $value }} times'
          description: 'It misses answers for so long that it takes itself for the slow one: too little processor time, or loss on its own link.'
      - alert: MembershipProcessPauses
        expr: increase(membership_pause_seconds_sum[10m]) > 30
        labels:
          severity: warning
        annotations:
          summary: '{{ $labels.instance }} stood still for {{ $value | humanizeDuration }} in the last 10 minutes'
          description: 'Collections of the heap, a processor quota that is used up, or a host that is overcommitted.'
      - alert: MembershipListenersLag
        expr: membership_events_backlog > 1000 or increase(membership_events_coalesced_total[5m]) > 0
        labels:
          severity: warning
        annotations:
          summary: 'Listeners of {{ $labels.instance }} are slower than the events'
          description: 'Events that pile up are merged. Let listeners hand long work to threads of their own.'
      - alert: MembershipErrors
        expr: increase(membership_protocol_errors_total[15m]) + increase(membership_listener_errors_total[15m]) > 0
        labels:
          severity: warning
        annotations:
          summary: 'Unexpected errors at {{ $labels.instance }}'
          description: 'The node goes on; its log has the stack traces.'
      - alert: MembershipSeedsNotFound
        expr: sum by (job, instance) (increase(membership_seed_errors_total[15m])) > 20
        labels:
          severity: warning
        annotations:
          summary: '{{ $labels.instance }} does not find its seeds'
          description: 'A name does not resolve, or a seed provider throws exceptions; the log says which. The mesh lives on, but new members may not find it, and its parts not each other.'
  - name: membership-exclusive
    rules:
      - alert: MembershipNobodyDoesWork
        expr: max by (work) (membership_exclusive_held) == 0
        for: 1m
        labels:
          severity: critical
        annotations:
          summary: 'No instance holds the exclusive work {{ $labels.work }}'
          description: 'The database cannot be used, or a former holder is paused in a commit. /actuator/membershipexclusive and the health say which.'
      # A job is also overdue while its previous run is in progress. Raise "for" if runs regularly overlap their next trigger time by more.
      - alert: MembershipJobOverdue
        expr: max by (work) (membership_exclusive_overdue_seconds) > 0
        for: 5m
        labels:
          severity: critical
        annotations:
          summary: 'A job under the lock {{ $labels.work }} has been due for {{ $value | humanizeDuration }}'
          description: 'A run hangs, the scheduler of the lock holder is blocked, or no instance holds the lock. /actuator/membershipexclusive shows the job, its last run and the holder.'
      # The next run of a frequent job clears the gauge between two scrapes, so the counter keeps the alert for 15 minutes.
      # The last term covers a new instance that counted before its first scrape, which increase() does not see.
      - alert: MembershipJobInterrupted
        expr: |
          group by (work) (
            membership_exclusive_interrupted > 0
            or increase(membership_exclusive_abandoned_total[15m]) > 0
            or (max_over_time(membership_exclusive_abandoned_total[15m]) > 0
              unless last_over_time(membership_exclusive_abandoned_total[1d] offset 15m))
          )
        labels:
          severity: critical
        annotations:
          summary: 'A run under the lock {{ $labels.work }} was interrupted and will not be repeated'
          description: >-
            The run may have committed part of its work. GET /actuator/membershipexclusive?work={{ $labels.work | urlquery }} lists the runs
            with the reason. Check the data, then request a run from that endpoint or wait for the next trigger time.
      - alert: MembershipJobFailed
        expr: |
          group by (work) (
            increase(membership_exclusive_runs_total{outcome="failed"}[15m]) > 0
            or (max_over_time(membership_exclusive_runs_total{outcome="failed"}[15m]) > 0
              unless last_over_time(membership_exclusive_runs_total{outcome="failed"}[1d] offset 15m))
          )
        labels:
          severity: warning
        annotations:
          summary: 'A run under the lock {{ $labels.work }} failed in the last 15 minutes'
          description: >-
            The job threw an exception. GET /actuator/membershipexclusive?work={{ $labels.work | urlquery }} lists the runs with the class
            of the exception and the instance, whose log has the stack trace.
