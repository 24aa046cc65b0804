# The address that browsers use, such as https://class.example.org. Required.
url: ""

image:
  repository: localhost/halab
  # The default is the chart's appVersion.
  tag: ""
  pullPolicy: IfNotPresent
  pullSecrets: []

classroom:
  seats: 30
  course: pacemaker
  # The id or number of the lesson at which new seats begin. The container image must have its lab
  # image.
  firstLesson: ""
  warmSeats: 3
  # The number of seats that may start, reset or suspend at the same time.
  parallelJobs: 10
  idleMinutes: 30

oidc:
  issuer: ""
  clientId: ""
  # A Secret with the key "client-secret".
  secretName: ""
  # The users and groups that may take a seat. If both lists are empty, every account may.
  users: []
  groups: []
  # Whether learners may also sign in with the class code and their personal codes.
  allowCodes: false

# The address ranges (CIDR) of the proxies in front of the hub. The hub ignores X-Forwarded-For from
# all other addresses.
trustedProxies: []

# A Secret of type kubernetes.io/tls. Without one, the hub creates a self-signed certificate. With
# an Ingress, the Ingress uses the Secret. With an HTTPRoute, the Gateway provides TLS.
tlsSecretName: ""

service:
  # An Ingress or an HTTPRoute needs ClusterIP.
  type: ClusterIP
  # Only for the types NodePort and LoadBalancer. Local preserves the clients' addresses, but only
  # the hub's node answers. With Cluster, all nodes answer, and the hub sees the nodes' addresses.
  externalTrafficPolicy: Local
  # Only for the types NodePort and LoadBalancer. 0 selects a free port.
  nodePort: 0

ingress:
  enabled: false
  className: ""
  annotations:
    # A request can take 30 minutes. Other controllers than ingress-nginx need their own setting.
    nginx.ingress.kubernetes.io/proxy-read-timeout: "1800"

httpRoute:
  enabled: false
  # The Gateways, such as [{ name: public, namespace: gateways }]. An HTTPRoute needs at least one.
  parentRefs: []

networkPolicy:
  enabled: true
  # The NetworkPolicy peers that may reach the hub's web port. If the list is empty, everybody may.
  # With an Ingress or an HTTPRoute, the list must select the proxy.
  webFrom: []
  # The peers that may read the hub's metrics. If the list is empty, nobody may.
  metricsFrom: []

hub:
  storageClassName: ""
  resources:
    requests: { cpu: 250m, memory: 384Mi }
    limits: { memory: 1Gi }
  nodeSelector: {}
  tolerations: []

seat:
  storageClassName: ""
  # These sizes fit the Pacemaker and Heartbeat courses. For another course, set the memory and
  # disk space that "halab classroom plan --seats 1 --course NAME" prints.
  storage: 12Gi
  resources:
    requests: { cpu: "1", memory: 3904Mi }
    limits: { cpu: "3", memory: 3904Mi }
  kvm:
    # The resource under which a device plugin offers /dev/kvm, such as devices.kubevirt.io/kvm.
    # Without one, the VMs use software emulation.
    resourceName: ""
    # The group that owns /dev/kvm on the nodes. 0 adds no group.
    groupId: 0
  nodeSelector: {}
  tolerations: []
