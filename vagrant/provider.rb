# frozen_string_literal: true

# A Vagrant provider for halab's QEMU engine, and a provisioner that uses the QEMU guest agent. The
# Vagrantfile loads this file, so no plugin has to be installed.
#
# The provider saves no state and assigns no machine id. It asks the engine in each command
# (src/lab/lifecycle/vagrant-bridge.ts), so Vagrant also knows machines that were cloned or fenced.
module Halab
  # An error whose message is already complete.
  class Error < Vagrant::Errors::VagrantError
    def initialize(text)
      @text = text
      super()
    end

    def error_message
      @text
    end
  end

  PR_SET_THP_DISABLE = 41

  # Ruby disables transparent huge pages for itself. QEMU would inherit that (prctl(2)) and run slower.
  def self.allow_huge_pages
    require 'fiddle'
    prctl = Fiddle::Function.new(Fiddle::Handle::DEFAULT['prctl'], [Fiddle::TYPE_LONG] * 5, Fiddle::TYPE_INT)
    prctl.call(PR_SET_THP_DISABLE, 0, 0, 0, 0)
  rescue LoadError => e
    warn "The VM runs without transparent huge pages: #{e.message}"
  end

  # Performs an action of the engine on a machine, and returns its output.
  def self.call_engine(machine, action, *args)
    command = [*machine.provider_config.engine, action, machine.name.to_s, *args]
    result = Vagrant::Util::Subprocess.execute(*command)
    raise Error, result.stderr.strip unless result.exit_code&.zero?

    result.stdout.strip
  end

  # A middleware that announces and performs an action of the engine.
  class EngineAction
    def initialize(app, _env, message, *args)
      @app = app
      @message = message
      @args = args
    end

    def call(env)
      env[:ui].info(@message)
      Halab.call_engine(env[:machine], *@args)
      env[:machine].provider.forget_state
      @app.call(env)
    end
  end

  # Maps Vagrant's commands to actions of the engine.
  class Provider < Vagrant.plugin('2', :provider)
    include Vagrant::Action::Builtin

    STATES = { 'running' => :running, 'paused' => :paused, 'off' => :poweroff, 'absent' => :not_created }.freeze
    ACTIONS = %i[up provision halt destroy ssh ssh_run].freeze

    def initialize(machine)
      super
      @machine = machine
    end

    def to_s
      'halab'
    end

    # Vagrant asks about five times for each machine, and each call of the engine starts Node.js.
    def state
      @state_id ||= STATES.fetch(Halab.call_engine(@machine, 'state'))
      text = @state_id.to_s.tr('_', ' ')
      Vagrant::MachineState.new(@state_id, text, "The state of the VM is: #{text}.")
    end

    def forget_state
      @state_id = nil
    end

    def ssh_info
      { host: '127.0.0.1', port: @machine.provider_config.ssh_port } if state.id == :running
    end

    def action(name)
      return unless ACTIONS.include?(name)

      Vagrant::Action::Builder.new.tap { |steps| send("add_#{name}", steps) }
    end

    private

    # Only a new machine is provisioned, because a learner may have changed what the script sets.
    def add_up(steps)
      Halab.allow_huge_pages if Vagrant::Util::Platform.linux?
      is_new = state.id == :not_created
      steps.use EngineAction, 'Creating the disks...', 'create', @machine.box&.directory.to_s if is_new
      steps.use EngineAction, 'Starting the VM...', 'start'
      steps.use EngineAction, 'Waiting for the VM to boot...', is_new ? 'first-boot' : 'wait'
      steps.use Provision if is_new
      steps.use Message, 'The VM is running.'
    end

    def add_provision(steps)
      steps.use Provision
    end

    def add_halt(steps)
      steps.use Call, IsEnvSet, :force_halt do |env, next_steps|
        next_steps.use EngineAction, 'Stopping the VM...', env[:result] ? 'power-off' : 'halt'
      end
    end

    def add_destroy(steps)
      steps.use Message, 'If you destroy this VM, the lab loses all its checkpoints.'
      steps.use Call, DestroyConfirm do |env, next_steps|
        next_steps.use EngineAction, 'Removing the VM and its disks...', 'destroy' if env[:result]
      end
    end

    def add_ssh(steps)
      steps.use SSHExec
    end

    def add_ssh_run(steps)
      steps.use SSHRun
    end
  end

  # `engine` is the command line of the engine, without the action and the machine.
  class ProviderConfig < Vagrant.plugin('2', :config)
    attr_accessor :engine, :ssh_port
  end

  # Runs a script as root. Unlike the shell provisioner, it needs no well-known SSH key in the box.
  class Provisioner < Vagrant.plugin('2', :provisioner)
    def provision
      Halab.call_engine(machine, 'provision', config.path, *config.env.map { |pair| pair.join('=') })
    end
  end

  # `path` is a bash script on the host, and `env` holds its environment variables.
  class ProvisionerConfig < Vagrant.plugin('2', :config)
    attr_accessor :path, :env
  end

  # Registers the provider and the provisioner. A clone needs no box.
  class Plugin < Vagrant.plugin('2')
    name 'halab'
    provider(:halab, box_optional: true, parallel: true) { Provider }
    config(:halab, :provider) { ProviderConfig }
    provisioner(:guest_agent) { Provisioner }
    config(:guest_agent, :provisioner) { ProvisionerConfig }
  end
end
